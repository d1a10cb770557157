// Computes the time that a call has spent in each stage. The metrics, the Server-Timing header that `latency_profile`
// reads, and the slow-request log all use this computation. It does no I/O.
#pragma once

#include <array>
#include <optional>

#include "service/call/call.hpp"
#include "status/stage.hpp"

namespace whitewater::service {

// The duration of each stage of a call, indexed by status::Stage. An element is empty if this member did not observe
// that stage.
using StageDurations = std::array<std::optional<base::Duration>, status::stage_count>;

// Returns the stage durations of a call that went through the Raft log and was answered at the time `answered`.
[[nodiscard]] inline StageDurations stages_of_write(const StageClock& clock, const StageClock::Logged& logged,
                                                    base::Instant answered) {
  const auto between = [](std::optional<base::Instant> from, std::optional<base::Instant> to) {
    return from && to ? std::optional(*to - *from) : std::nullopt;
  };
  const replica::StageTimes& times = logged.times;
  return {between(clock.received, clock.parsed),      between(clock.parsed, times.proposed),
          between(times.proposed, times.log_written), between(times.proposed, times.replicated),
          between(times.proposed, times.committed),   between(times.committed, logged.applied),
          between(logged.applied, answered)};
}

}  // namespace whitewater::service
