// The member id that a standby's fence names: the standby's cluster id, with the number of its attempt in the low bits. Pure.
#pragma once

#include <cstdint>

namespace whitewater::kv {

inline constexpr std::uint32_t fence_attempt_mask = (1U << 20) - 1;

// For whoever does not know the standby. Attempts are few, so one in a thousand random member ids looks like this too.
[[nodiscard]] constexpr bool looks_like_fence(std::uint64_t id) {
  return (id & fence_attempt_mask) != 0 && (id & fence_attempt_mask) < 1024;
}

}  // namespace whitewater::kv
