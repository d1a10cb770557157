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
  // Never defer a write that changes the store's metadata, such as the last step of a compaction.
  if (group.meta != meta_) return false;
  // A compaction's erases are deferred so that they do not share an SST file with new records, which would make that
  // file overlap older ones. If too many erases pile up, few new records are arriving. Stop deferring until the next
  // large SST file is flushed.
  if (held_erases_.size() + group.erases.size() > limits_.held_erases_max) is_holding_ = false;
  if (is_holding_) held_erases_.insert(held_erases_.end(), group.erases.begin(), group.erases.end());
  return is_holding_;
}

GroupPlan FlushPlanner::plan(const WriteGroup& group) const {
  WW_ASSERT(group.meta.applied >= meta_.applied);
  GroupPlan plan;
  // A restored store has a provisional revision, which the cluster's bootstrap may lower. The store's metadata is keyed
  // by revision, and the highest key counts. So the old metadata record must then be erased, even if it would normally
  // be kept to end an SST file.
  plan.lowers_revision = group.meta.current < meta_.current;
  if (plan.lowers_revision) {
    WW_ASSERT_MSG(group.meta.applied == Index(1) && group.puts.empty(), "only a founding lowers the revision");
  }
  const bool is_overwritten = group.meta.current == meta_.current;
  const bool stays = is_meta_left_ && !plan.lowers_revision;
  if (has_meta_ && !is_overwritten && !stays) plan.old_meta = meta_.current;
  // A compaction step also writes the erases that earlier steps deferred. This keeps all erases in order, and writes
  // them before the store's metadata marks the compaction as finished.
  if (group.is_compaction) plan.held_erases = held_erases_;
  return plan;
}

FlushNeed FlushPlanner::on_written(const WriteGroup& group, std::uint64_t buffered_bytes) {
  const bool has_compaction_ended = group.meta.compaction_finished > meta_.compaction_finished;
  on_meta(group.meta);
  is_meta_left_ = false;
  if (group.is_compaction) forget_held_erases();
  // Flush a little before RocksDB would. RocksDB starts its own flush during a write, and that write erases the
  // previous metadata record. The erase would land in the next SST file and make it overlap the flushed one.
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
    // If writing the compaction's deferred erases failed, keep them and retry after the next large SST file is flushed.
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
