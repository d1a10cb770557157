#include "service/dispatcher.hpp"

#include <utility>

#include "base/assert.hpp"
#include "net/race.hpp"

namespace whitewater::service {
namespace {

// Counts a call however it ends. One that is cancelled ends by an exception.
class CountedCall {
 public:
  CountedCall(status::ServerMetrics& metrics, const api::Method& method) : metrics_(metrics), method_(method) {
    metrics_.on_started(method_);
  }
  ~CountedCall() { metrics_.on_handled(method_, code); }
  CountedCall(const CountedCall&) = delete;
  CountedCall& operator=(const CountedCall&) = delete;

  api::GrpcCode code = api::GrpcCode::canceled;

 private:
  status::ServerMetrics& metrics_;
  const api::Method& method_;
};

template <class Result>
net::Awaitable<Result> run_until(base::Instant deadline, net::Awaitable<Result> call) {
  auto result = co_await net::race(std::move(call), net::sleep_for(deadline - net::now()));
  if (result) co_return std::move(*result);
  if constexpr (std::is_same_v<Result, api::HttpAnswer>) {
    co_return api::to_answer(api::to_status(api::Error::deadline_exceeded));
  } else {
    co_return api::to_status(api::Error::deadline_exceeded);
  }
}

template <class Result>
net::Awaitable<Result> within_deadline(const CallContext& context, net::Awaitable<Result> call) {
  if (!context.deadline || context.is_cancelled_at_deadline) return call;
  return run_until(*context.deadline, std::move(call));
}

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

Dispatcher::Dispatcher(std::vector<Row> rows, PageHandler pages, Host& host, status::ServerMetrics& metrics)
    : rows_(api::methods().size()), pages_(std::move(pages)), host_(host), metrics_(metrics) {
  for (Row& row : rows) {
    const api::Method* method = api::find_method(row.method);
    WW_ASSERT(method != nullptr);
    WW_ASSERT(method->gives_stream == std::holds_alternative<StreamHandler>(row.handler));
    rows_[method->index] = std::move(row);
  }
}

net::Awaitable<OutcomeOrRefusal> Dispatcher::call(const api::Method* method, api::Request* request,
                                                  CallContext* context) {
  CountedCall counted(metrics_, *method);
  if (auto refused = refusal_of(*method, *context)) {
    counted.code = refused->code;
    co_return std::move(*refused);
  }
  context->clock.parsed = net::now();
  const auto& handler = std::get<UnaryHandler>(rows_[method->index].handler);
  OutcomeOrRefusal outcome = co_await within_deadline(*context, handler(method, request, context));
  record_times(metrics_, *method, context->clock);
  counted.code = outcome ? api::GrpcCode::ok : outcome.error().code;
  co_return outcome;
}

net::Awaitable<StreamEnd> Dispatcher::stream(const api::Method* method, ClientStream* client, CallContext* context) {
  CountedCall counted(metrics_, *method);
  if (auto refused = refusal_of(*method, *context)) {
    counted.code = refused->code;
    co_return std::move(*refused);
  }
  const auto& handler = std::get<StreamHandler>(rows_[method->index].handler);
  StreamEnd end = co_await within_deadline(*context, handler(method, client, context));
  counted.code = end ? api::GrpcCode::ok : end.error().code;
  co_return end;
}

net::Awaitable<api::HttpAnswer> Dispatcher::page(PageRequest request, CallContext* context) {
  if (lacks_wanted_leader(*context)) co_return api::to_answer(api::to_status(api::Error::no_leader));
  co_return co_await within_deadline(*context, pages_(std::move(request), context));
}

void Dispatcher::note_refusal(const api::Method& method, api::GrpcCode code) {
  CountedCall counted(metrics_, method);
  counted.code = code;
}

// A client that asks for a leader does not want to wait for one.
bool Dispatcher::lacks_wanted_leader(const CallContext& context) {
  return context.requires_leader && (host_.replica() == nullptr || host_.replica()->node().leader().is_zero());
}

std::optional<api::Status> Dispatcher::refusal_of(const api::Method& method, const CallContext& context) {
  if (rows_[method.index].method.empty()) return api::refuse_unserved(method.name);
  if (lacks_wanted_leader(context)) return api::to_status(api::Error::no_leader);
  return std::nullopt;
}

}  // namespace whitewater::service
