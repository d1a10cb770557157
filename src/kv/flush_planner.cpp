#include "kv/flush_planner.hpp"

#include "base/assert.hpp"

namespace whitewater::kv {

void FlushPlanner::on_meta(const StoreMeta& meta) {
  meta_ = meta;
  has_meta_ = true;
}

bool FlushPlanner::maybe_hold(const WriteGroup& group) {
  if (!group.is_compaction) return false;
  WW_ASSERT(group.puts.empty());
  WW_ASSERT(group.meta.applied == meta_.applied);
  // A group that changes the meta record is never held back. The last step of a compaction is such a group.
  if (group.meta != meta_) return false;
  // Holding erases back pays off only while new records keep filling tables. If too many erases pile up, stop holding
  // them until the next large table is flushed.
  if (held_erases_.size() + group.erases.size() > limits_.held_erases_max) is_holding_ = false;
  if (is_holding_) held_erases_.insert(held_erases_.end(), group.erases.begin(), group.erases.end());
  return is_holding_;
}

GroupPlan FlushPlanner::plan(const WriteGroup& group) const {
  WW_ASSERT(group.meta.applied >= meta_.applied);
  GroupPlan plan;
  // Bootstrapping from a restored store may set a revision that is lower than the provisional one. The old meta record
  // must then be erased even if a large table has kept it, because the meta record with the highest id is the one that
  // counts.
  plan.lowers_revision = group.meta.current < meta_.current;
  if (plan.lowers_revision) {
    WW_ASSERT_MSG(group.meta.applied == Index(1) && group.puts.empty(), "only a founding lowers the revision");
  }
  const bool is_overwritten = group.meta.current == meta_.current;
  const bool stays = is_meta_left_ && !plan.lowers_revision;
  if (has_meta_ && !is_overwritten && !stays) plan.old_meta = meta_.current;
  // A compaction step also writes the held erases. This keeps all erases in order, and writes them before the meta
  // record marks the compaction as finished.
  if (group.is_compaction) plan.held_erases = held_erases_;
  return plan;
}

FlushNeed FlushPlanner::on_written(const WriteGroup& group, std::uint64_t buffered_bytes) {
  const bool has_compaction_ended = group.meta.compaction_finished > meta_.compaction_finished;
  on_meta(group.meta);
  is_meta_left_ = false;
  if (group.is_compaction) forget_held_erases();
  // Flush a little before RocksDB would. RocksDB starts its own flush during a write, when it is too late to stop that
  // write from erasing the meta record that should end the table.
  const bool is_full = buffered_bytes >= limits_.write_buffer_bytes / 8 * 7;
  if (is_flush_due_ || is_full) return FlushNeed::now;
  // Erases free no disk space while they are in the write buffer, so a finished compaction needs a flush if space is
  // short.
  return has_compaction_ended ? FlushNeed::if_room_is_short : FlushNeed::none;
}

FlushStep FlushPlanner::begin_flush(const FlushConditions& conditions) {
  is_flush_due_ = conditions.lacks_room || conditions.is_in_bulk_write;
  if (is_flush_due_) return FlushStep::done;
  const bool is_separate = conditions.buffered_bytes >= limits_.separate_table_bytes_min;
  return is_separate ? FlushStep::switch_separate_table : FlushStep::switch_small_table;
}

FlushStep FlushPlanner::on_step(FlushStep step, bool has_succeeded) {
  WW_ASSERT(step != FlushStep::done);
  if (step == FlushStep::write_held_erases) {
    // If the write failed, the erases stay held until the next large table is flushed.
    if (!has_succeeded) return FlushStep::done;
    forget_held_erases();
    return FlushStep::switch_erases;
  }
  is_flush_due_ = !has_succeeded;
  if (is_flush_due_ || step != FlushStep::switch_separate_table) return FlushStep::done;
  is_meta_left_ = true;
  is_holding_ = true;
  return held_erases_.empty() ? FlushStep::done : FlushStep::write_held_erases;
}

}  // namespace whitewater::kv
