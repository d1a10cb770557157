// The time that a call has spent in each stage. The metrics, the header Server-Timing that `latency_profile` reads, and the
// line for a slow request all take it from here. Pure.
#pragma once

#include <array>
#include <optional>

#include "service/call/call.hpp"
#include "status/stage.hpp"

namespace whitewater::service {

// Indexed by status::Stage. A stage that this member has not seen is empty.
using StageDurations = std::array<std::optional<base::Duration>, status::stage_count>;

// Of a call that went through the log, and is answered at `answered`.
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
