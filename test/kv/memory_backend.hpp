// MemoryBackend: records in a map, for tests and the simulator. The MemoryDisk outlives the backend as a disk outlives
// a process: it holds what was flushed. Dropping a backend without flush() is a crash, after which a new one on the
// same disk finds the last flushed state. Single-threaded, deterministic, no I/O.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "kv/backend.hpp"
#include "kv/image_file.hpp"
#include "kv/remains.hpp"

namespace whitewater::kv {

// The ids (after, upto] cannot be read, as in a bad block. A scan fails there even if no record has such an id.
struct MemoryHole {
  RecordId after;
  RecordId upto;
};

struct MemoryDisk {
  std::map<RecordId, std::string> records;
  StoreMeta meta;
  std::vector<MemoryHole> holes{};  // in any order; a running backend and its views see new ones at once
  std::string identity = "memory";
  std::string image{};  // of the index; empty: none
};

// Its work ends at once. A crash takes the draft.
class MemoryImage final : public ImageFile {
 public:
  explicit MemoryImage(MemoryDisk& disk) : disk_(disk) {}

  [[nodiscard]] std::string owner() const override { return disk_.identity; }
  [[nodiscard]] bool exists() const override { return !disk_.image.empty(); }
  [[nodiscard]] bool read(std::uint64_t offset, std::size_t size_bytes, std::string& out) override {
    out = disk_.image.substr(std::min(offset, disk_.image.size()), size_bytes);
    return out.size() == size_bytes;
  }
  void remove() override { disk_.image.clear(); }
  void begin_draft() override { draft_.clear(); }
  void append(std::string bytes) override { draft_ += bytes; }
  void publish() override { disk_.image = draft_; }
  [[nodiscard]] BackgroundWork state() override { return answer; }

  BackgroundWork answer = BackgroundWork::done;  // test hook

 private:
  MemoryDisk& disk_;
  std::string draft_;
};

// As for a folder that does not open: the disk as it is now. Null if a hole hides the meta record, whose id is
// (meta.current, record_sub_meta).
[[nodiscard]] std::unique_ptr<Remains> open_damaged(std::shared_ptr<MemoryDisk> disk);

// Test hook: while `is_on`, the store behaves as if only a slow disk had its records, until they are read into the cache.
struct ColdDisk {
  std::atomic<bool> is_on = false;
  std::atomic<int> own_thread_reads = 0;    // records for which the thread that made the backend has waited
  std::atomic<int> other_thread_reads = 0;  // and those for which other threads have
};

class MemoryBackend : public Backend {
 public:
  explicit MemoryBackend(std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>());

  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  [[nodiscard]] bool is_empty() const override { return records_.empty() && meta_ == StoreMeta{}; }
  // A copy of every record.
  [[nodiscard]] std::unique_ptr<BackendView> open_view() const override;
  [[nodiscard]] std::unique_ptr<Remains> open_remains() override;
  void for_each(const std::function<void(RecordId, std::string_view)>& visit) const override;
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const override;
  void read(std::span<const RecordId> ids,
            const std::function<void(std::size_t, std::string_view)>& visit) const override;
  [[nodiscard]] std::shared_ptr<const RecordSource> records() const override;
  [[nodiscard]] MemoryImage* image_file() override { return &image_; }
  [[nodiscard]] bool write(const WriteGroup& group, WriteMode mode) override;
  [[nodiscard]] std::unique_ptr<BulkWrite> begin_bulk(std::vector<RecordId> erases, const StoreMeta& meta) override;
  [[nodiscard]] bool write_without_meta(std::span<const RecordWrite> puts, WriteMode mode) override;
  // Completes at once, unless busy.
  bool flush_async() override;
  void flush() override;
  [[nodiscard]] Index flushed_index() const override { return disk_->meta.applied; }
  [[nodiscard]] std::uint64_t size_bytes() const override;
  [[nodiscard]] std::optional<BackendFailure> failure() const override { return *failure_; }
  void note_damage(const std::string& sentence) const override;

  // Test hook: writes that may be refused are refused while set, and flushes put off until after the next write, as
  // RocksDB does when its background work lags.
  void set_busy(bool busy) { busy_ = busy; }
  // Test hook: a disk without room. Every write is refused while set, and no flush does anything.
  void set_full(bool full) { full_ = full; }
  [[nodiscard]] ColdDisk& cold_disk() { return *cold_disk_; }
  // Test hook: see MemoryDisk::holes.
  void add_hole(MemoryHole hole) { disk_->holes.push_back(hole); }
  // Test hook: other bytes under a right checksum, here and on the disk. False: there is no such record.
  bool edit_record(RecordId id, const std::string& bytes);
  // Test hook: flushed or not.
  [[nodiscard]] const std::map<RecordId, std::string>& all_records() const { return records_; }
  // Test hook: no record decodes any more.
  void damage_records() {
    for (auto& [id, bytes] : records_) bytes = "?";
  }

 private:
  class Bulk;
  class Records;
  // What flush() still has to carry to the disk; erased records are those without bytes.
  struct Unflushed {
    RecordId id;
    bool erase = false;
  };

  [[nodiscard]] bool refuses(WriteMode mode) const { return full_ || (busy_ && mode == WriteMode::may_refuse); }
  void add(std::span<const RecordWrite> puts);
  void check_writable() const;

  std::shared_ptr<MemoryDisk> disk_;
  MemoryImage image_{*disk_};
  std::map<RecordId, std::string> records_;
  StoreMeta meta_;
  std::vector<Unflushed> unflushed_;
  std::uint64_t bytes_ = 0;
  std::shared_ptr<std::optional<BackendFailure>> failure_ = std::make_shared<std::optional<BackendFailure>>();
  std::shared_ptr<ColdDisk> cold_disk_ = std::make_shared<ColdDisk>();
  bool is_stopped_ = false;  // by open_remains()
  bool busy_ = false;
  bool full_ = false;
  bool is_flush_due_ = false;
};

}  // namespace whitewater::kv
