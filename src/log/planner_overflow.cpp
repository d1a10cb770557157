// This file decides when the log may have segment files beyond its size budget, and how it removes them again.
//
// Each segment header records how many files the log had when the header was written, and startup treats a missing file
// as damage. So the log first stops using the extra files, then writes a header with the lower count into every
// remaining file, and only then drops the extra files. Earlier versions can open the log at every step.
#include <algorithm>

#include "log/planner.hpp"

namespace whitewater::log {

void LogPlanner::allow_overflow(std::uint32_t segments) {
  overflow_slots_ = std::min(segments, segment_files_max);
  maybe_grow();
}

std::uint32_t LogPlanner::slots_allowed() const {
  return std::max(limits_.segments_max, std::min(budget_slots_ + overflow_slots_, segment_files_max));
}

Slot LogPlanner::take_free_slot() {
  auto chosen = std::ranges::find_if(free_, [this](Slot slot) { return slot < budget_slots_; });
  if (chosen == free_.end()) chosen = free_.begin();
  const Slot slot = *chosen;
  free_.erase(chosen);
  return slot;
}

std::size_t LogPlanner::free_slots_in_budget() const {
  return static_cast<std::size_t>(std::ranges::count_if(free_, [this](Slot slot) { return slot < budget_slots_; }));
}

bool LogPlanner::is_overflow_unused() const {
  return slots_ > budget_slots_ && overflow_slots_ == 0 && !growing_ &&
         free_.size() - free_slots_in_budget() == slots_ - budget_slots_;
}

bool LogPlanner::maybe_shrink() {
  if (!is_overflow_unused() || !counting_overflow_.empty()) return false;
  // Do not shrink if the log would be full afterwards.
  if (free_slots_in_budget() <= limits_.reserve_segments || queued_bytes_ > 0) return false;
  std::erase_if(free_, [this](Slot slot) { return slot >= budget_slots_; });
  slots_ = limits_.segments_max = budget_slots_;
  check_basic();
  return true;
}

}  // namespace whitewater::log
