// FlushPlanner decides when RocksdbBackend flushes its write buffer, and which erases go into which table. The goal is
// to produce tables that do not overlap, because RocksDB moves those down its levels without rewriting them. The
// planner does no I/O. It takes write groups, sizes and the outcomes of writes, and returns decisions. It does not
// track what is durable (see rocksdb/listener.hpp). The backend owns it and uses it on the store's thread.
//
// It follows three rules, whose reasons are in docs/decisions/0019-speed.md:
// 1. A large ("separate") table keeps its last meta record, which the next group would normally erase.
// 2. While large tables are being filled, a compaction's erases are held back for a table of their own.
// 3. A flush that cannot start now is retried after the next write.
//
// Held erases are lost when the process exits. That only sets the compaction back to an earlier step.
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
  // A table of at least this size is kept from overlapping the next table. A smaller table may overlap it, so that
  // RocksDB merges the two.
  std::uint64_t separate_table_bytes_min = 0;
  // The maximum number of erases to hold back. They are written in one turn of the event loop, which takes about 10 ms
  // for this many.
  std::size_t held_erases_max = 40'000;
};

// The additional changes that the backend must write together with a WriteGroup.
struct GroupPlan {
  std::optional<Revision> old_meta;  // If set, the meta record of this revision must be erased.
  // Erases that were held back, to be written before the group's own erases. The span is valid until the next non-const
  // call of the planner.
  std::span<const RecordId> held_erases;
  bool lowers_revision = false;
};

enum class FlushNeed : std::uint8_t {
  none,
  // Flush only if disk space is short. Checking the free space costs a system call, so the planner asks for it only
  // when it matters.
  if_room_is_short,
  now,
};

// The steps of a flush. A `switch_` step hands the current write buffer to the flush thread and starts an empty buffer.
enum class FlushStep : std::uint8_t {
  switch_small_table,
  switch_separate_table,
  // Writes the held erases without a meta record, which would extend their table's key range to the newest revision.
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

  // Gives the planner a meta record that was not part of a WriteGroup. This happens when the store is opened and when a
  // bulk write ends.
  void on_meta(const StoreMeta& meta);
  // Returns true if the planner holds the group's erases back for later. The caller must then not write the group.
  [[nodiscard]] bool maybe_hold(const WriteGroup& group);
  // Returns what must be written together with `group`. It does not change the planner's state, because the write may
  // still be refused.
  [[nodiscard]] GroupPlan plan(const WriteGroup& group) const;
  // Records that `group` was written as planned, and returns whether a flush is needed. `buffered_bytes` is the new
  // size of the write buffer. The function does not read the data that the group's spans point to.
  [[nodiscard]] FlushNeed on_written(const WriteGroup& group, std::uint64_t buffered_bytes);

  // Returns the first step of a flush. The caller carries out each step and reports it to on_step(), which returns the
  // next step, until that is `done`.
  [[nodiscard]] FlushStep begin_flush(const FlushConditions& conditions);
  [[nodiscard]] FlushStep on_step(FlushStep step, bool has_succeeded);

  // Returns the meta record of the last group that was written.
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
  // True if the current meta record is the last record of a large flushed table. The next group then does not erase it,
  // so that the tables do not overlap.
  bool is_meta_left_ = false;
  bool is_flush_due_ = false;
  bool is_holding_ = false;
  std::vector<RecordId> held_erases_;
};

}  // namespace whitewater::kv
