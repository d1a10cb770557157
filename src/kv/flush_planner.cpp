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
  // Defer a compaction's erases until the next large flush, so that they get an SST file of their own. Mixed with new
  // records, they would make the new file overlap older ones. If the list of deferred erases is full, write erases
  // immediately until the next large flush.
  if (held_erases_.size() + group.erases.size() > limits_.held_erases_max) is_holding_ = false;
  if (is_holding_) held_erases_.insert(held_erases_.end(), group.erases.begin(), group.erases.end());
  return is_holding_;
}

GroupPlan FlushPlanner::plan(const WriteGroup& group) const {
  WW_ASSERT(group.meta.applied >= meta_.applied);
  GroupPlan plan;
  // Bootstrapping from a restored store may lower the store's revision. The store's metadata is keyed by revision, and
  // startup reads the copy with the highest key. So after a decrease, the old copy must be erased, or startup would
  // read it instead of the new one.
  plan.lowers_revision = group.meta.current < meta_.current;
  if (plan.lowers_revision) {
    WW_ASSERT_MSG(group.meta.applied == Index(1) && group.puts.empty(), "only a founding lowers the revision");
  }
  const bool is_overwritten = group.meta.current == meta_.current;
  const bool stays = is_meta_left_ && !plan.lowers_revision;
  if (has_meta_ && !is_overwritten && !stays) plan.old_meta = meta_.current;
  // Earlier steps of this compaction may have deferred their erases to keep them out of an SST file with new records.
  // Write those erases with this step. This keeps all erases in order, and ahead of the metadata that marks the
  // compaction as finished.
  if (group.is_compaction) plan.held_erases = held_erases_;
  return plan;
}

FlushNeed FlushPlanner::on_written(const WriteGroup& group, std::uint64_t buffered_bytes) {
  const bool has_compaction_ended = group.meta.compaction_finished > meta_.compaction_finished;
  on_meta(group.meta);
  is_meta_left_ = false;
  if (group.is_compaction) forget_held_erases();
  // Flush shortly before RocksDB would, so that the planner knows where each SST file ends. Each write normally deletes
  // the previous copy of the store's metadata. The first write after a flush must skip that deletion, or the new file's
  // key range would overlap the flushed file's.
  const bool is_full = buffered_bytes >= limits_.write_buffer_bytes / 8 * 7;
  if (is_flush_due_ || is_full) return FlushNeed::now;
  // A compaction's deletions release disk space only after they have been flushed from the write buffer. So when a
  // compaction finishes, ask for a flush if the disk is nearly full.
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
    // The deletions that a compaction had postponed could not be written. Keep them in `held_erases_`, so that a later
    // flush retries them.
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
