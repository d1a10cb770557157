// FlushPlanner decides when RocksdbBackend flushes its write buffer, and which erases go into which table (SST file).
// The goal is to produce tables whose key ranges do not overlap, because RocksDB moves those down its levels without
// rewriting them. The planner does no I/O, and does not track what is durable (see rocksdb/listener.hpp). The backend
// owns it and uses it on the store's thread.
//
// Records are keyed by revision, so only erases make a new table overlap older ones. There are three rules
// (docs/decisions/0019-speed.md):
// 1. Each write includes a new copy of the store's metadata, keyed by the newest revision, and erases the previous
//    copy. The first write after a large flush skips the erase, so that the next table does not overlap the large one.
//    Small tables may overlap, so that RocksDB merges them.
// 2. While new records are filling large tables, the erases of an MVCC compaction are deferred and get their own table.
// 3. A flush that cannot start now is retried after the next write.
//
// Deferred erases are lost when the process exits. The compaction then simply erases those records again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "kv/backend.hpp"
#include "kv/record.hpp"

namespace whitewater::kv {

struct FlushLimits {
  std::uint64_t write_buffer_bytes = 0;
  // SST files of at least this size count as large. The planner keeps the next file's key range from overlapping a
  // large file, so that RocksDB can move both without rewriting them. Smaller files may overlap, so that RocksDB merges
  // them.
  std::uint64_t separate_table_bytes_min = 0;
  // The maximum number of a compaction's erases that are deferred in order to get an SST file of their own. They are
  // written in one turn of the event loop, which takes about 10 ms for this many.
  std::size_t held_erases_max = 40'000;
};

// The additional changes that the backend must write together with a WriteGroup.
struct GroupPlan {
  // If set, the write must also erase the previous copy of the store's metadata, which is keyed by this revision.
  std::optional<Revision> old_meta;
  // The erases that earlier compaction steps deferred, which must be written before the batch's own erases. The span is
  // valid until the next non-const call of the FlushPlanner.
  std::span<const RecordId> held_erases;
  bool lowers_revision = false;
};

enum class FlushNeed : std::uint8_t {
  none,
  // The backend should flush only if the disk is nearly full. Checking that costs a system call, so the planner
  // requests it only when a compaction finishes.
  if_room_is_short,
  now,
};

// The steps of a flush. A `switch_` step hands the current write buffer to the flush thread and starts an empty buffer.
enum class FlushStep : std::uint8_t {
  switch_small_table,
  switch_separate_table,
  // Writes the deferred erases of an MVCC compaction into the empty write buffer, so that they get their own SST file.
  // That file should cover only old revisions, so that it does not overlap newer files. This write therefore omits the
  // store's metadata, which is keyed by the newest revision.
  write_held_erases,
  switch_erases,
  done,
};

struct FlushConditions {
  std::uint64_t buffered_bytes = 0;
  bool lacks_room = false;
  bool is_in_bulk_write = false;
};

class FlushPlanner {
 public:
  explicit FlushPlanner(const FlushLimits& limits) : limits_(limits) {}

  // Sets the store's current metadata, such as its revision and applied index. on_written() does this for ordinary
  // writes. Call on_meta() directly after opening the store, and after a BulkWrite, which bypasses on_written().
  void on_meta(const StoreMeta& meta);
  // Returns true if the batch `group` only erases records for a compaction, and the planner has queued those erases for
  // a later write. The caller must then skip writing the batch.
  [[nodiscard]] bool maybe_hold(const WriteGroup& group);
  // Returns the extra erases that must go into the same RocksDB batch as `group`: the outdated metadata record, and any
  // erases deferred by a compaction. It changes no state, because the write may still be refused.
  [[nodiscard]] GroupPlan plan(const WriteGroup& group) const;
  // Records that `group` was written as planned, and returns whether a flush is needed. `buffered_bytes` is the new
  // size of the write buffer. The function does not read the data that the group's spans point to.
  [[nodiscard]] FlushNeed on_written(const WriteGroup& group, std::uint64_t buffered_bytes);

  // Returns the first step of a flush. The caller carries out each step and reports it to on_step(), which returns the
  // next step, until that is `done`.
  [[nodiscard]] FlushStep begin_flush(const FlushConditions& conditions);
  [[nodiscard]] FlushStep on_step(FlushStep step, bool has_succeeded);

  // Returns the store's metadata, such as its revision and applied index, as of the last write to RocksDB.
  [[nodiscard]] const StoreMeta& meta() const { return meta_; }
  [[nodiscard]] bool has_meta() const { return has_meta_; }
  [[nodiscard]] std::span<const RecordId> held_erases() const { return held_erases_; }
  // Returns true if the last flush was deferred and still has to be done.
  [[nodiscard]] bool is_flush_due() const { return is_flush_due_; }

 private:
  // This assigns a new vector because clear() would not free the memory.
  void forget_held_erases() { held_erases_ = std::vector<RecordId>(); }

  FlushLimits limits_;
  StoreMeta meta_;
  bool has_meta_ = false;
  // True right after a large SST file was flushed. Each write normally deletes the previous copy of the store's
  // metadata, but the next write must not. That copy is the last key of the flushed file, so its deletion would make
  // the next file's key range overlap the flushed one.
  bool is_meta_left_ = false;
  bool is_flush_due_ = false;
  bool is_holding_ = false;
  std::vector<RecordId> held_erases_;
};

}  // namespace whitewater::kv
