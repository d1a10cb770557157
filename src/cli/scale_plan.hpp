// Decides which member `whitewater scale --to N` removes next. A StatefulSet keeps the N lowest ordinals, counted from
// its first one (spec.ordinals.start), so these members stay. Pure; does not ask anybody.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "status/member_table.hpp"

namespace whitewater::cli {

struct ScaleStep {
  const status::MemberRow* leaving = nullptr;  // one of the members that were passed; null: none has to go
  std::string obstacle;                        // why none is removed now, although one has to go; it may pass by itself
  std::string refusal;                         // why it is unknown which one has to go
  std::uint32_t end = 0;                       // the first ordinal that does not stay
};

// `count`: how many members stay, at least 1. The highest ordinal goes first. None goes while a member that stays is
// unhealthy, because the next step could cost the majority.
[[nodiscard]] ScaleStep next_scale_step(const std::vector<status::MemberRow>& members, std::uint32_t count);

}  // namespace whitewater::cli
