// Decides which member `whitewater scale --to N` removes next, without I/O. A StatefulSet keeps the N lowest ordinals,
// counted from spec.ordinals.start, so the members with these ordinals stay.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "status/member_table.hpp"

namespace whitewater::cli {

struct ScaleStep {
  // The member to remove next, or null if none has to be removed. It points into the list given to next_scale_step().
  const status::MemberRow* leaving = nullptr;
  std::string obstacle;  // Why `leaving` cannot be removed right now. The cause may be temporary.
  std::string refusal;   // An error message if it cannot be determined which member to remove.
  // One more than the highest StatefulSet pod ordinal that remains after the scale-down.
  std::uint32_t end = 0;
};

// Returns the next step of scaling down to `count` members, where `count` is at least 1. The highest ordinal is removed
// first. No member is removed while a remaining member is unhealthy, because the removal could cost the quorum.
[[nodiscard]] ScaleStep next_scale_step(const std::vector<status::MemberRow>& members, std::uint32_t count);

}  // namespace whitewater::cli
