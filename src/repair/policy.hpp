// Policy determines whether a member may repair itself from other members. It is a plain value that its owner keeps up
// to date.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "repair/report.hpp"

namespace whitewater::repair {

struct Policy {
  bool is_on = true;  // The value of the option auto_repair.
  std::uint32_t repairs_in_a_day = 0;
  std::uint32_t repairs_per_day_max = UINT32_MAX;
};

// The condition of a damaged member, and a description of what it is doing about the damage.
struct Standing {
  Condition condition = Condition::mending;
  std::string remedy;
  RemedyKind remedy_kind = RemedyKind::other;
  bool operator==(const Standing&) const = default;

  // Sets `remedy_kind`, and appends the fixed phrase for that kind to `remedy`. Only the text is sent to other members,
  // which recognize the kind by that phrase.
  void add(RemedyKind kind) {
    remedy_kind = kind;
    remedy.resize(std::min(remedy.size(), report_text_bytes_max - marker_of(kind).size() - 2));
    remedy.append(remedy.empty() ? "" : "; ").append(marker_of(kind));
  }
};

[[nodiscard]] inline Standing asking_the_others() { return {Condition::mending, "asking the other members"}; }

// Returns why the policy forbids a repair, or nullopt if it allows one.
[[nodiscard]] inline std::optional<Standing> hindrance_of(const Policy& policy) {
  if (!policy.is_on) return Standing{Condition::left_alone, "auto_repair is off, so nothing is mended"};
  if (policy.repairs_in_a_day < policy.repairs_per_day_max) return std::nullopt;
  return Standing{Condition::worn, "this disk has needed " + std::to_string(policy.repairs_in_a_day) +
                                       " repairs within a day, and is not mended again (repairs_per_day_max)"};
}

}  // namespace whitewater::repair
