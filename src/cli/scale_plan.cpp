#include "cli/scale_plan.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>

#include "discovery/candidate.hpp"

namespace whitewater::cli {
namespace {

struct Ordinals {
  std::uint32_t first = 0;
  // Whether the numbers at the end of the members' names are the pod ordinals of one StatefulSet. A scale-down then
  // removes the highest ones. Other numbers, as in the host names vm-17 and vm-42, do not say which members to remove.
  bool are_of_one_set = true;
};

// Returns the first ordinal of the StatefulSet if a member reports it, and otherwise the lowest ordinal in the members'
// names. A temporarily unreachable member is still in the list, so it is included.
Ordinals ordinals_of(const std::vector<status::MemberRow>& members) {
  std::set<std::uint32_t> found;
  std::set<std::string_view> stems;
  for (const status::MemberRow& member : members) {
    if (member.first_ordinal) return {*member.first_ordinal, true};
    const auto ordinal = discovery::ordinal_of(member.name);
    if (!ordinal) continue;
    found.insert(*ordinal);
    stems.insert(discovery::stem_of(member.name));
  }
  if (found.empty()) return {0, false};
  const bool has_no_gap = *found.rbegin() - *found.begin() + 1 == found.size();
  return {*found.begin(), *found.begin() == 0 || (has_no_gap && stems.size() == 1)};
}

std::string names_of(const std::vector<status::MemberRow>& members) {
  std::string names;
  for (const status::MemberRow& member : members) names += (names.empty() ? "" : ", ") + member.name;
  return names;
}

std::string obstacle_to_removal(const std::vector<const status::MemberRow*>& staying) {
  if (staying.empty()) return "no member would be left";
  std::string unwell;
  for (const status::MemberRow* member : staying) {
    if (!member->healthy) unwell += (unwell.empty() ? "" : "; ") + member->name + ": " + member->reason;
  }
  return unwell.empty() ? "" : "a remaining member is not healthy, so none was removed: " + unwell;
}

}  // namespace

ScaleStep next_scale_step(const std::vector<status::MemberRow>& members, std::uint32_t count) {
  const Ordinals ordinals = ordinals_of(members);
  ScaleStep step;
  step.end = ordinals.first + count;
  std::vector<const status::MemberRow*> staying;
  bool has_unnumbered = false;
  std::uint32_t highest = 0;
  for (const status::MemberRow& member : members) {
    const auto ordinal = discovery::ordinal_of(member.name);
    has_unnumbered |= !ordinal;
    const bool stays = !ordinal || !ordinals.are_of_one_set || (*ordinal >= ordinals.first && *ordinal < step.end);
    if (stays) {
      staying.push_back(&member);
    } else if (step.leaving == nullptr || *ordinal > highest) {
      step.leaving = &member;
      highest = *ordinal;
    }
  }
  if (step.leaving != nullptr) {
    step.obstacle = obstacle_to_removal(staying);
  } else if (members.size() > count && (has_unnumbered || !ordinals.are_of_one_set)) {
    step.refusal = "the names of the members do not tell which of them are to stay: " + names_of(members) +
                   ". Choose, and take the others out one by one with `whitewater member remove NAME`";
  }
  return step;
}

}  // namespace whitewater::cli
