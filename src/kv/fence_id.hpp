// Before a standby cluster takes over, it fences the source cluster that it replicates, so that the source accepts no
// more writes. It does so by raising an alarm in the source. The alarm's member id field holds the standby's cluster
// id, with the low bits replaced by a count of the standby's attempts to fence. This file defines those bits.
#pragma once

#include <cstdint>

namespace whitewater::kv {

inline constexpr std::uint32_t fence_attempt_mask = (1U << 20) - 1;

// Guesses whether an alarm with the member id `id` was raised by a standby cluster to block writes to this cluster.
// Such an id has a small, non-zero counter in its low bits. About one in a thousand real member ids also matches, so
// use this only if the standby's cluster id is unknown.
[[nodiscard]] constexpr bool looks_like_fence(std::uint64_t id) {
  return (id & fence_attempt_mask) != 0 && (id & fence_attempt_mask) < 1024;
}

}  // namespace whitewater::kv
