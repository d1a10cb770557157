// IntroductionFsm: before a member of a formed cluster takes part again, it asks the others what they know of it. Its
// disk may be older than what it has told them (core/missing_entries.cpp), and a vote that it gives before it knows so
// cannot be taken back. Over when all have answered, or after `limit`: a member that is away must not keep the others
// from electing a leader. Pure; the owner sends the questions.
#pragma once

#include <algorithm>
#include <map>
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
    known_term_ = std::max(known_term_, testimony.term);
    if (told_.size() >= core::configuration_members_max && !told_.contains(from)) return;
    // The member may have restarted since it last spoke, and know less now.
    core::Testimony& told = told_[from];
    if (testimony.committed.index > told.committed.index) told.committed = testimony.committed;
    if (testimony.acknowledged.index > told.acknowledged.index) told.acknowledged = testimony.acknowledged;
    told.last = testimony.last;
    if (!testimony.lineage.spans.empty()) told.lineage = testimony.lineage;
  }

  [[nodiscard]] bool is_over(base::Instant now) const { return silent_.empty() || now >= give_up_; }
  [[nodiscard]] const std::set<core::NodeId>& silent() const { return silent_; }
  // For core::NodeStart.
  [[nodiscard]] core::Term known_term() const { return known_term_; }
  // The rest of what each member has told, for core::Node::on_told.
  [[nodiscard]] const std::map<core::NodeId, core::Testimony>& told() const { return told_; }

 private:
  base::Instant give_up_;
  std::set<core::NodeId> silent_;
  core::Term known_term_;
  std::map<core::NodeId, core::Testimony> told_;
};

}  // namespace whitewater::cluster
