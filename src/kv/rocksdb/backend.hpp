// RocksdbBackend stores the records in RocksDB. RocksDB's write-ahead log is disabled, because the Raft log serves that
// purpose. Writes go to a memtable without touching the disk, so there is no fsync on the commit path. Flushes and
// compactions are rate-limited and run on two background threads of RocksDB. The store's thread owns the backend.
// RocksDB's threads only advance flushed_index() and update the INVENTORY file (store_files.hpp). kv/flush_planner.hpp
// decides when to flush.
//
// While the disk is full, writes and flushes are refused but reads continue. RocksDB resumes by itself within seconds
// after space becomes available. Damage is recorded and thrown as an exception (kv/damage.hpp). Any other disk error
// terminates the process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/time.hpp"
#include "kv/backend.hpp"

namespace whitewater::kv {

// The settings of a RocksdbBackend. The defaults keep an idle member small without making the write path wait.
struct RocksdbOptions {
  // The store's directory, which is created if it is missing.
  std::string directory;
  // The size of one memtable. Its memory is allocated as it fills.
  std::size_t write_buffer_bytes = 8UL << 20;
  // The limit on memtables that are not flushed yet. Beyond it, writes are refused or have to wait.
  int write_buffers_max = 6;
  // A flush of fewer bytes than this produces an SST file that RocksDB later merges with the next one, so that the
  // store does not accumulate small files.
  std::size_t separate_table_bytes_min = 2UL << 20;
  std::size_t block_cache_bytes = 2UL << 20;
  std::size_t record_cache_bytes = 6UL << 20;
  // The limit on the combined write rate of flushes and compactions.
  std::int64_t background_bytes_per_second = 64L << 20;
  // The background rate limit may rise to this multiple of the incoming write rate, so that writes do not have to wait
  // for flushes and compactions.
  int background_factor = 0;
  int open_files_max = 256;
  // Whether to start a thread for begin_write(). This helps only if a CPU core is free.
  bool has_write_thread = false;
  // Called after each WriteGroup is written, with the duration of the write.
  std::function<void(base::Duration)> on_write;
  // Called if the store is repaired while it opens, with a log message that describes the damage and the repair.
  std::function<void(const std::string&)> on_repair;
  // Called on a RocksDB thread, with the error message, when the store's writes start to fail because the disk is full.
  std::function<void(const std::string&)> on_no_room;
  // Called after every 1,024 records during for_each(), with the revision reached so far and the store's last revision.
  std::function<void(Revision, Revision)> on_reading;
};

class RocksdbBackend final : public Backend {
 public:
  // Opens the store. Throws StoreDamage, or another base::FatalError with the code `data_directory` (the directory
  // cannot be opened or is locked), `newer_format` or `disk`.
  explicit RocksdbBackend(const RocksdbOptions& options);
  // Flushes and closes the store. It skips the flush if damage has stopped the writes. The flush is safe at any time,
  // because everything written is already durable in the Raft log. All views must have been destroyed before.
  ~RocksdbBackend() override;
  RocksdbBackend(const RocksdbBackend&) = delete;
  RocksdbBackend& operator=(const RocksdbBackend&) = delete;

  [[nodiscard]] StoreMeta meta() const override;
  [[nodiscard]] bool is_empty() const override;
  // The returned view pins a RocksDB sequence number, but no file and no memtable.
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
