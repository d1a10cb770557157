#include "service/call/counted_call.hpp"

#include "service/call/stages.hpp"

namespace whitewater::service {

void CountedCall::record_times(const StageClock& clock, base::Instant answered) {
  metrics_.on_answered(method_, answered - clock.parsed);
  if (!clock.logged) return;
  const StageDurations stages = stages_of_write(clock, *clock.logged, answered);
  for (std::size_t i = 0; i < stages.size(); ++i) {
    if (const auto& time = stages.at(i)) metrics_.stage(static_cast<status::Stage>(i)).record_ns(time->count());
  }
}

}  // namespace whitewater::service
