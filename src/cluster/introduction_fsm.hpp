// IntroductionFsm: before a member of a formed cluster takes part again, it asks the others what they know of it. Its
// disk may be older than what it has told them (core/missing_entries.cpp), and a vote that it gives before it knows so
// cannot be taken back. Over when all have answered, or after `limit`: a member that is away must not keep the others
// from electing a leader. Pure; the owner sends the questions.
#pragma once

#include <algorithm>
#include <set>
#include <vector>

#include "base/time.hpp"
#include "core/acknowledged.hpp"

namespace whitewater::cluster {

class IntroductionFsm {
 public:
  IntroductionFsm(base::Instant now, base::Duration limit, const std::vector<core::NodeId>& others)
      : give_up_(now + limit), silent_(others.begin(), others.end()) {}

  void on_testimony(core::NodeId from, const core::Testimony& testimony) {
    silent_.erase(from);
    merged_.term = std::max(merged_.term, testimony.term);
    if (testimony.committed.index > merged_.committed.index) merged_.committed = testimony.committed;
    if (testimony.acknowledged.index > merged_.acknowledged.index) merged_.acknowledged = testimony.acknowledged;
    if (core::is_older(merged_.promised, testimony.promised)) merged_.promised = testimony.promised;
  }

  [[nodiscard]] bool is_over(base::Instant now) const { return silent_.empty() || now >= give_up_; }
  [[nodiscard]] const std::set<core::NodeId>& silent() const { return silent_; }
  // The newest of what was told.
  [[nodiscard]] const core::Testimony& testimony() const { return merged_; }

 private:
  base::Instant give_up_;
  std::set<core::NodeId> silent_;
  core::Testimony merged_;
};

}  // namespace whitewater::cluster
