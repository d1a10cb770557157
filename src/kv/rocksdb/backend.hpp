// RocksdbBackend: records in RocksDB with its write-ahead log off, because the Raft log is the write-ahead log. Writes
// go to a memtable and touch no disk; flushes and compactions run on two background threads of RocksDB, rate-limited.
// Owned by the store's thread; RocksDB's threads only raise flushed_index() and keep the inventory (store_files.hpp).
// Does not fsync on the commit path. When to flush is decided in kv/flush_planner.hpp.
//
// On a full disk writes and flushes are refused, reads go on, and RocksDB goes on by itself within seconds of there
// being room again. Damage is noted and thrown (kv/damage.hpp). Every other error of the disk ends the process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/time.hpp"
#include "kv/backend.hpp"

namespace whitewater::kv {

// Defaults keep an idle member small; the write path never waits for them.
struct RocksdbOptions {
  std::string directory;                       // created when missing
  std::size_t write_buffer_bytes = 8UL << 20;  // one memtable; it is allocated as it fills
  int write_buffers_max = 6;                   // filled and not yet flushed; beyond, writes are refused or wait
  // A smaller table is merged with the next one, or the store would have too many files.
  std::size_t separate_table_bytes_min = 2UL << 20;
  std::size_t block_cache_bytes = 2UL << 20;
  std::size_t record_cache_bytes = 6UL << 20;
  std::int64_t background_bytes_per_second = 64L << 20;  // flush and compaction together
  int background_factor = 0;  // it may also be so many times as fast as the writes, which would otherwise have to wait
  int open_files_max = 256;
  bool has_write_thread = false;                 // for begin_write(); it pays only with a core to spare
  std::function<void(base::Duration)> on_write;  // called with the duration of each group's write
  // Called while the store is opened, with a sentence for the log: what was damaged and what was done.
  std::function<void(const std::string&)> on_repair;
  // Called on a thread of RocksDB when the disk begins to refuse the store's writes for lack of room, with its words.
  std::function<void(const std::string&)> on_no_room;
  // Called while for_each() lasts, after every 1,024 records, with the revision that it has reached and the last one.
  std::function<void(Revision, Revision)> on_reading;
};

class RocksdbBackend final : public Backend {
 public:
  // Throws StoreDamage, or another base::FatalError: data_directory (cannot open, locked), newer_format, disk.
  explicit RocksdbBackend(const RocksdbOptions& options);
  // Flushes, unless damage has stopped the writes. What was written is within the durable log, so that this is safe at any time. Every view is gone by then.
  ~RocksdbBackend() override;
  RocksdbBackend(const RocksdbBackend&) = delete;
  RocksdbBackend& operator=(const RocksdbBackend&) = delete;

  [[nodiscard]] StoreMeta meta() const override;
  [[nodiscard]] bool is_empty() const override;
  // Pins a sequence number of RocksDB, no file and no memtable.
  [[nodiscard]] std::unique_ptr<BackendView> open_view() const override;
  [[nodiscard]] std::unique_ptr<BackendView> open_brief_view() const override;
  [[nodiscard]] std::unique_ptr<Remains> open_remains() override;
  void for_each(const std::function<void(RecordId, std::string_view)>& visit) const override;
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const override;
  void read(std::span<const RecordId> ids,
            const std::function<void(std::size_t, std::string_view)>& visit) const override;
  void read_present(std::span<const RecordId> ids, const RecordSource::Visit& visit) const override;
  [[nodiscard]] ImageFile* image_file() override;
  [[nodiscard]] std::shared_ptr<const RecordSource> records() const override;
  [[nodiscard]] bool write(const WriteGroup& group, WriteMode mode) override;
  [[nodiscard]] std::unique_ptr<BackgroundWrite> begin_write(const WriteGroup& group) override;
  [[nodiscard]] std::unique_ptr<BulkWrite> begin_bulk(std::vector<RecordId> erases, const StoreMeta& meta) override;
  [[nodiscard]] bool write_without_meta(std::span<const RecordWrite> puts, WriteMode mode) override;
  bool flush_async() override;
  void flush() override;
  [[nodiscard]] Index flushed_index() const override;
  [[nodiscard]] std::uint64_t size_bytes() const override;
  void start_defragmentation() override;
  [[nodiscard]] BackgroundWork defragmentation() override;
  [[nodiscard]] std::optional<BackendFailure> failure() const override;
  void note_damage(const std::string& sentence) const override;
  [[nodiscard]] bool forget_damage() override;
  [[nodiscard]] std::vector<TableFile> tables() const override;
  [[nodiscard]] std::function<FilesCheck()> files_check() const override;

 private:
  class Bulk;
  class Writing;
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace whitewater::kv
