// A standby fences its source cluster by raising an alarm there. The member id in that alarm is the standby's cluster
// id, with the number of the fencing attempt in the low bits. This file defines those bits.
#pragma once

#include <cstdint>

namespace whitewater::kv {

inline constexpr std::uint32_t fence_attempt_mask = (1U << 20) - 1;

// Guesses whether `id` is the member id of a standby's fence, for callers that do not know the standby's cluster id. It
// relies on attempt numbers being small. About one in a thousand random member ids also matches.
[[nodiscard]] constexpr bool looks_like_fence(std::uint64_t id) {
  return (id & fence_attempt_mask) != 0 && (id & fence_attempt_mask) < 1024;
}

}  // namespace whitewater::kv
