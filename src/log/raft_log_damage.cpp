// This file handles damage to the segment files of a running RaftLog. It reports the damage to LogPlanner, which
// decides when each file can be replaced, and then installs the new files.
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "base/assert.hpp"
#include "log/raft_log.hpp"

namespace whitewater::log {

SegmentFileUse RaftLog::file_use(const SegmentUse& use) const {
  return {use, files_.path(use.slot), files_.id(use.slot), log_id_, files_.segment_bytes(), files_.direct_io()};
}

std::vector<SegmentFileUse> RaftLog::uses() const {
  std::vector<SegmentFileUse> uses;
  for (const SegmentUse& use : planner_.uses()) uses.push_back(file_use(use));
  return uses;
}

void RaftLog::on_damage(const SegmentFileUse& use, const SegmentDamage& damage) {
  const std::vector<SegmentUse> present = planner_.uses();
  const bool goes_on = std::any_of(present.begin(), present.end(), [&](const SegmentUse& one) {
    return one.slot == use.use.slot && one.sequence == use.use.sequence;
  });
  if (goes_on && files_.id(use.use.slot) == use.id) on_damage(use.use.slot, damage.sentence, damage.range);
}

void RaftLog::on_damage(Slot slot, const std::string& sentence, std::optional<ByteRange> range) {
  check_not_failed();
  note_damage(slot, {range, sentence});
  run_planner();
}

// Marks the segment file `slot` as damaged. Files are seldom deleted one at a time, so it also looks for missing
// segment files and marks those.
//
// Unused files are marked before the active one. Otherwise the log could switch from the damaged active file to a
// missing file.
void RaftLog::note_damage(Slot slot, const SegmentDamage& damage) {
  WW_ASSERT(slot < files_.slot_count());
  if (!planner_.is_damaged(slot)) {
    for (const SegmentUse& use : planner_.uses()) {
      if (use.slot == slot && use.sequence == 0) mark_damaged(slot, damage);
      if (use.slot == slot || planner_.is_damaged(use.slot)) continue;
      if (const auto other = check_segment_name(file_use(use))) mark_damaged(use.slot, *other);
    }
  }
  mark_damaged(slot, damage);
}

void RaftLog::mark_damaged(Slot slot, const SegmentDamage& damage) {
  stats_.damage = damage.sentence;
  if (!planner_.on_segment_damaged(slot, damage.range)) return;
  ++stats_.damage_found;
  sink_.warn("log", "the log is damaged: " + damage.sentence + ". The file is made anew once its entries are released",
             {{"release_upto", planner_.damaged_upto().value}});
}

void RaftLog::adopt(Slot slot, UniqueFd file) {
  executor_->set_file(slot, file.get());
  if (draining_executor_) draining_executor_->set_file(slot, file.get());
  if (planner_.is_damaged(slot))
    sink_.info("log", "a damaged segment file was made anew", {{"path", files_.path(slot)}});
  UniqueFd old = files_.set(slot, std::move(file));
  if (!old.is_open()) return;
  // `old` is the segment file that has just been replaced. An idle writer thread may keep it open, so truncate it to
  // free its disk space. Do that only if the file has no name left: somebody may have moved it elsewhere to keep it.
  struct stat status{};
  if (executor_->strategy() == Strategy::buffered && ::fstat(old.get(), &status) == 0 && status.st_nlink == 0) {
    [[maybe_unused]] const int ignored = ::ftruncate(old.get(), 0);
  }
  if (read_in_flight_) replaced_files_.push_back(std::move(old));
}

}  // namespace whitewater::log
