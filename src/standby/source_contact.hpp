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
  std::vector<std::string> caveats{};  // Reasons why the source may still be running although no member reaches it.
};

class SourceContact {
 public:
  // How long requests must fail before the source counts as unreachable. A shorter failure may be just an election or a
  // restart at the source.
  static constexpr base::Duration patience = base::seconds(3);
  // How long a finding that the source has shut down stays valid. A source that comes back is considered down for at
  // most this long.
  static constexpr base::Duration absence_lifetime = base::seconds(4);

  void on_answer();
  void on_failure(base::Instant now);
  [[nodiscard]] bool has_failed_for(base::Instant now, base::Duration time) const {
    return failing_since_ && now - *failing_since_ >= time;
  }

  [[nodiscard]] bool wants_survey(base::Instant now) const;
  void on_survey(base::Instant now, Survey survey);
  // Returns the members that could use the source in the last survey, if this leader cannot. Otherwise returns an empty
  // set.
  [[nodiscard]] std::set<base::NodeId> better_leaders(base::Instant now) const;
  // Returns whether the source has shut down. That is the case if, in a recent survey, every member that responded
  // found at every address either no listener or a different cluster.
  [[nodiscard]] bool is_gone(base::Instant now) const;
  // Decides whether a forced promotion is allowed, and schedules the survey of the members that the decision needs.
  // `looks` is true if this leader still polls the source itself. `is_confirmed` is true if the operator states that
  // the source is stopped, which counts only if no member can ask the source.
  [[nodiscard]] ForceVerdict judge_force(base::Instant now, bool looks, bool is_confirmed = false);

 private:
  std::optional<base::Instant> failing_since_;
  // What each member last found when it tried to reach the source. It is cleared when the source answers again.
  Survey survey_;
  base::Instant surveyed_at_;
  base::Instant force_wanted_until_;
};

}  // namespace whitewater::standby
