#include "standby/source_contact.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::standby {
namespace {

constexpr base::Duration survey_interval = base::seconds(1);
// The standby's leader repeatedly asks every member whether it can reach the standby's source cluster. The answers stay
// valid for this long. The time exceeds the members' timeout for an unresponsive source, so new answers arrive before
// the old ones expire.
constexpr base::Duration survey_lifetime = base::seconds(8);

}  // namespace

void SourceContact::on_answer() {
  if (std::exchange(failing_since_, std::nullopt)) survey_.clear();
}

void SourceContact::on_failure(base::Instant now) {
  if (!failing_since_) failing_since_ = now;
}

bool SourceContact::wants_survey(base::Instant now) const {
  return (now < force_wanted_until_ || has_failed_for(now, survey_interval)) && now - surveyed_at_ >= survey_interval;
}

void SourceContact::on_survey(base::Instant now, Survey survey) {
  WW_ASSERT_MSG(!survey.empty() && survey.front().reach, "the leader has tried the source itself");
  survey_ = std::move(survey);
  surveyed_at_ = now;
}

std::set<base::NodeId> SourceContact::better_leaders(base::Instant now) const {
  std::set<base::NodeId> members;
  if (!has_failed_for(now, patience) || survey_.empty() || survey_.front().reach->can_follow) return members;
  for (const MemberReach& member : survey_) {
    if (member.reach && member.reach->can_follow) members.insert(member.id);
  }
  return members;
}

bool SourceContact::is_gone(base::Instant now) const {
  return failing_since_ && !survey_.empty() && now - surveyed_at_ < absence_lifetime &&
         std::ranges::all_of(
             survey_,
             [](const MemberReach& member) {
               return !member.reach || (member.reach->answering.empty() && member.reach->silent.empty());
             });
}

ForceVerdict SourceContact::judge_force(base::Instant now, bool looks, bool is_confirmed) {
  force_wanted_until_ = now + survey_lifetime;
  ForceVerdict pending{"it is not known yet whether the source is gone; try again in some seconds", true};
  if (survey_.empty() || now - surveyed_at_ > survey_lifetime) return pending;
  ForceVerdict verdict;
  std::set<std::string> silent;
  for (const MemberReach& member : survey_) {
    if (!member.reach) {
      verdict.caveats.push_back(
          fmt::format("it is not known whether {} reaches the source: that member has not told", member.name));
    } else if (!member.reach->answering.empty()) {
      return {fmt::format(
          "the source answers, so it may still take writes: {} reaches {}. Run the command without --force, "
          "or stop every member of the source first",
          member.name, fmt::join(member.reach->answering, ", "))};
    } else {
      silent.insert(member.reach->silent.begin(), member.reach->silent.end());
    }
  }
  // A forced promotion needs evidence that the standby's source cluster has stopped. Members that know no address of
  // the source cannot supply any. So check that at least one member has really tried to connect (hazard S190).
  const bool is_asked =
      std::ranges::any_of(survey_, [](const MemberReach& member) { return member.reach && member.reach->can_ask; });
  if (!is_asked && !is_confirmed) {
    return {
        "no member that answers has source_endpoints, so none can ask whether the source still takes writes. Give the "
        "members the source's options again. Or stop every member of the source, and add --source-is-stopped"};
  }
  if (!is_asked) {
    return {.caveats = {"no member has asked the source, and none will fence it. If it runs, both take writes"}};
  }
  if (looks && !has_failed_for(now, patience)) return pending;
  if (std::ranges::none_of(survey_,
                           [](const MemberReach& member) { return member.reach && member.reach->knows_members; }))
    verdict.caveats.emplace_back("it is not known whether the source has members beside those of source_endpoints");
  if (!silent.empty()) {
    verdict.caveats.push_back(
        fmt::format("it is not known whether the source runs at {}: there is neither an answer nor a refusal. "
                    "If it is only cut off from this cluster, both take writes",
                    fmt::join(silent, ", ")));
  }
  return verdict;
}

}  // namespace whitewater::standby
