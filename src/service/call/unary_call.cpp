#include "service/call/unary_call.hpp"

#include <utility>

#include "service/call/deadline.hpp"

namespace whitewater::service {
namespace {

void record_times(status::ServerMetrics& metrics, const api::Method& method, const StageClock& clock) {
  const base::Instant answered = net::now();
  metrics.on_answered(method, answered - clock.parsed);
  if (!clock.logged) return;
  const auto record = [&](status::Stage stage, base::Instant from, std::optional<base::Instant> to) {
    if (to) metrics.stage(stage).record_ns((*to - from).count());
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

}  // namespace

UnaryCall::UnaryCall(Dispatcher& dispatcher, const api::Method& method, api::Request& request, CallContext& context,
                     Listener& listener, kv::Reader reader)
    : DirectCall(dispatcher.kv_, request, context, reader),
      dispatcher_(dispatcher),
      method_(method),
      request_(request),
      context_(context),
      listener_(listener),
      counted_(dispatcher.metrics_, method, context.caller) {}

void UnaryCall::begin() {
  if (auto refused = dispatcher_.refusal_of(method_, context_)) {
    outcome_.emplace(std::move(*refused));
    return listener_.on_ready();
  }
  is_timed_ = true;
  context_.clock.parsed = net::now();
  if (needs_timer(context_) || !begin_directly()) listener_.on_ready();
}

net::Awaitable<void> UnaryCall::finish() {
  if (!rest_.valid()) {
    const auto& handler = std::get<UnaryHandler>(dispatcher_.rows_[method_.index].handler);
    rest_ = within_deadline(context_, handler(&method_, &request_, &context_));
  }
  outcome_.emplace(co_await net::Awaitable<OutcomeOrRefusal>(std::move(rest_)));
}

OutcomeOrRefusal&& UnaryCall::take_outcome() {
  if (is_timed_) record_times(dispatcher_.metrics_, method_, context_.clock);
  counted_.code = *outcome_ ? api::GrpcCode::ok : outcome_->error().code;
  return std::move(*outcome_);
}

}  // namespace whitewater::service
