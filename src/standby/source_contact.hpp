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
  // How long the standby trusts an observation that its source cluster has shut down. If that cluster comes back, it is
  // considered down for at most this long.
  static constexpr base::Duration absence_lifetime = base::seconds(4);

  void on_answer();
  void on_failure(base::Instant now);
  [[nodiscard]] bool has_failed_for(base::Instant now, base::Duration time) const {
    return failing_since_ && now - *failing_since_ >= time;
  }

  [[nodiscard]] bool wants_survey(base::Instant now) const;
  void on_survey(base::Instant now, Survey survey);
  // If this leader cannot connect to the cluster that the standby replicates, returns the members that could when they
  // last tried. Otherwise returns an empty set.
  [[nodiscard]] std::set<base::NodeId> better_leaders(base::Instant now) const;
  // Returns whether the cluster that the standby replicates has shut down. That is the case if the standby's members
  // have recently tried all of that cluster's known addresses, and each member that reported back found only closed
  // ports or a different cluster.
  [[nodiscard]] bool is_gone(base::Instant now) const;
  // Decides whether the standby may be forced to take over without its source cluster's cooperation. That requires that
  // no member can reach the source, so this call also arranges for every member to try to connect to the source.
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
