// SourceContact: what follows when a leader fails to reach the source. Its own link may be the only broken one, so it asks every
// member to try every address before it hands over, allows a forced promotion, or takes the source for gone. Pure.
#pragma once

#include <set>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

struct ForceVerdict {
  std::string refusal{};  // empty: it is allowed
  bool is_pending = false;
  std::vector<std::string> caveats{};  // why the source may run all the same
};

class SourceContact {
 public:
  // A shorter failure is an election or a restart at the source.
  static constexpr base::Duration patience = base::seconds(3);
  // A source that comes back is taken for gone for so long at most.
  static constexpr base::Duration absence_lifetime = base::seconds(4);

  void on_answer();
  void on_failure(base::Instant now);
  [[nodiscard]] bool has_failed_for(base::Instant now, base::Duration time) const {
    return failing_since_ && now - *failing_since_ >= time;
  }

  [[nodiscard]] bool wants_survey(base::Instant now) const;
  void on_survey(base::Instant now, Survey survey);
  // By the last survey: the members that can do what this leader cannot.
  [[nodiscard]] std::set<base::NodeId> better_leaders(base::Instant now) const;
  // A moment ago, at each address and for each member that has told, nothing has listened or another cluster has answered.
  [[nodiscard]] bool is_gone(base::Instant now) const;
  // Asks for the survey that it needs. `looks`: this leader still tries the source itself. `is_confirmed`: the
  // operator says that the source is stopped, which counts only where no member can ask it.
  [[nodiscard]] ForceVerdict judge_force(base::Instant now, bool looks, bool is_confirmed = false);

 private:
  std::optional<base::Instant> failing_since_;
  Survey survey_;  // empty after an answer
  base::Instant surveyed_at_;
  base::Instant force_wanted_until_;
};

}  // namespace whitewater::standby
