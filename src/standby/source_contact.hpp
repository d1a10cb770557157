// SourceContact decides what to do when a standby's leader cannot reach the source. The leader's own link may be the
// only broken one, so it first asks every member to try every address of the source (a survey). Only then does it
// transfer the leadership, allow a forced promotion, or conclude that the source has shut down. The class does no I/O.
#pragma once

#include <set>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

struct ForceVerdict {
  std::string refusal{};  // Why the forced promotion is refused, or an empty string if it is allowed.
  bool is_pending = false;
  // Reasons why the standby's source cluster may still be running although no member of the standby can reach it.
  std::vector<std::string> caveats{};
};

class SourceContact {
 public:
  // How long requests must fail before the cluster that the standby replicates counts as unreachable. A shorter failure
  // may be just an election or a restart there.
  static constexpr base::Duration patience = base::seconds(3);
  // How long the standby trusts an observation that its source cluster has shut down. The limit ensures that a restart
  // of the source goes unnoticed for at most this long.
  static constexpr base::Duration absence_lifetime = base::seconds(4);

  void on_answer();
  void on_failure(base::Instant now);
  [[nodiscard]] bool has_failed_for(base::Instant now, base::Duration time) const {
    return failing_since_ && now - *failing_since_ >= time;
  }

  [[nodiscard]] bool wants_survey(base::Instant now) const;
  void on_survey(base::Instant now, Survey survey);
  // Returns the members that should lead the standby instead of this one, because they can connect to the source
  // cluster and this leader cannot. The set is empty if this leader can connect.
  [[nodiscard]] std::set<base::NodeId> better_leaders(base::Instant now) const;
  // Returns whether the standby's source cluster has shut down. The standby's members must have recently tried every
  // known address of the source. All of their attempts must have found a closed port, an unknown host name or a
  // different cluster.
  [[nodiscard]] bool is_gone(base::Instant now) const;
  // Decides whether a forced promotion of the standby is allowed. It is allowed only if no member of the standby can
  // reach the source cluster. The call triggers a survey of the members, and the verdict is pending until they have
  // answered.
  //
  // `looks` is true if the standby's leader still polls the source itself. `is_confirmed` is true if the operator
  // states that the source is stopped. That statement matters only if no member knows an address of the source.
  [[nodiscard]] ForceVerdict judge_force(base::Instant now, bool looks, bool is_confirmed = false);

 private:
  std::optional<base::Instant> failing_since_;
  // What each member of the standby found when it last tried to reach the source cluster. The standby's leader collects
  // these results while its own requests to the source fail, and discards them as outdated once a request succeeds.
  Survey survey_;
  base::Instant surveyed_at_;
  base::Instant force_wanted_until_;
};

}  // namespace whitewater::standby
