// FlushPlanner: decides when RocksdbBackend flushes its write buffer, and which erases go into which table. The aim is
// tables that do not overlap, which RocksDB moves down its levels without rewriting them. Pure: groups, sizes and the
// outcomes of writes come in, and decisions come out. Owned by the backend, on the store's thread. It does not know
// what is durable (rocksdb/listener.hpp).
//
// Rules: a large table keeps the meta record that ends it; while such tables fill, the erases of a compaction are held
// back for a table of their own; a flush that cannot begin is due after the next write. Held erases are lost with the
// process, which leaves the compaction at an earlier step. docs/decisions/0019-speed.md has the reasons.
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
  std::uint64_t separate_table_bytes_min = 0;  // a smaller table may overlap the next, so that the two are merged
  std::size_t held_erases_max = 40'000;        // they are written in one turn, which takes about 10 ms for so many
};

// What is written together with a group.
struct GroupPlan {
  std::optional<Revision> old_meta;       // erase the meta record of this revision
  std::span<const RecordId> held_erases;  // before the group's own; valid until the planner's next input
  bool lowers_revision = false;
};

enum class FlushNeed : std::uint8_t {
  none,
  if_room_is_short,  // asking the file system costs a system call, so the planner says when it matters
  now,
};

// To switch is to hand the write buffer to the flush thread, and to begin an empty one.
enum class FlushStep : std::uint8_t {
  switch_small_table,
  switch_separate_table,
  write_held_erases,  // without a meta record, which would stretch their table to the newest revision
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

  // A meta record that came with no group: the store was opened with it, or a bulk write has ended with it.
  void on_meta(const StoreMeta& meta);
  // True: the planner keeps the group's erases, and nothing is to be written.
  [[nodiscard]] bool maybe_hold(const WriteGroup& group);
  // Changes nothing, because the write may be refused.
  [[nodiscard]] GroupPlan plan(const WriteGroup& group) const;
  // The group was written as planned, and the write buffer now has `buffered_bytes`. Reads none of the group's spans.
  [[nodiscard]] FlushNeed on_written(const WriteGroup& group, std::uint64_t buffered_bytes);

  // The first step of a flush. Carry out each step and report it to on_step(), which returns the next, until `done`.
  [[nodiscard]] FlushStep begin_flush(const FlushConditions& conditions);
  [[nodiscard]] FlushStep on_step(FlushStep step, bool has_succeeded);

  // Of the last group written.
  [[nodiscard]] const StoreMeta& meta() const { return meta_; }
  [[nodiscard]] bool has_meta() const { return has_meta_; }
  [[nodiscard]] std::span<const RecordId> held_erases() const { return held_erases_; }
  // The last flush was put off.
  [[nodiscard]] bool is_flush_due() const { return is_flush_due_; }

 private:
  void forget_held_erases() { held_erases_ = std::vector<RecordId>(); }  // clear() would keep the memory

  FlushLimits limits_;
  StoreMeta meta_;
  bool has_meta_ = false;
  bool is_meta_left_ = false;  // the meta record ends a separate table, so the next group does not erase it
  bool is_flush_due_ = false;
  bool is_holding_ = false;
  std::vector<RecordId> held_erases_;
};

}  // namespace whitewater::kv
