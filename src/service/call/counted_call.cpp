#include "service/call/counted_call.hpp"

namespace whitewater::service {

void CountedCall::record_times(const StageClock& clock) {
  const base::Instant answered = net::now();
  metrics_.on_answered(method_, answered - clock.parsed);
  if (!clock.logged) return;
  const auto record = [&](status::Stage stage, base::Instant from, std::optional<base::Instant> to) {
    if (to) metrics_.stage(stage).record_ns((*to - from).count());
  };
  const auto& [times, applied] = *clock.logged;
  record(status::Stage::accept, clock.received, clock.parsed);
  record(status::Stage::queue, clock.parsed, times.proposed);
  record(status::Stage::log_write, times.proposed, times.log_written);
  record(status::Stage::replicate, times.proposed, times.replicated);
  record(status::Stage::commit, times.proposed, times.committed);
  if (times.committed) record(status::Stage::apply, *times.committed, applied);
  record(status::Stage::reply, applied, answered);
}

}  // namespace whitewater::service
