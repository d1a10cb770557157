#include "service/call/dispatcher.hpp"

#include <utility>

#include "base/assert.hpp"
#include "service/call/coroutine_call.hpp"
#include "service/call/deadline.hpp"
#include "service/call/unary_call.hpp"
#include "service/guard.hpp"

namespace whitewater::service {
namespace {

// Returns true for the methods that an operator needs in order to examine a member that refuses clients, and to save
// its data.
bool is_for_operators(const api::Method& method) {
  const std::string_view name = method.name;
  return name.starts_with("/etcdserverpb.Maintenance/") || name.starts_with("/grpc.health.") ||
         name == "/etcdserverpb.Auth/Authenticate";
}

}  // namespace

Dispatcher::Dispatcher(net::Executor replica_thread, std::vector<Row> rows, PageHandler pages, Host& host,
                       status::ServerMetrics& metrics, ClientMeter& clients, Diversion& diversion, SlowLog& slow_log)
    : replica_thread_(std::move(replica_thread)),
      rows_(api::methods().size()),
      pages_(std::move(pages)),
      host_(host),
      metrics_(metrics),
      clients_(clients),
      diversion_(diversion),
      slow_log_(slow_log) {
  for (Row& row : rows) {
    const api::Method* method = api::find_method(row.method);
    WW_ASSERT(method != nullptr);
    WW_ASSERT(method->gives_stream == std::holds_alternative<StreamHandler>(row.handler));
    rows_[method->index] = std::move(row);
  }
}

std::unique_ptr<PendingCall> Dispatcher::open(const api::Method& method, api::Request& request, CallContext& context) {
  net::assert_thread(replica_thread_);
  clients_.on_call(context.caller, metrics_.call_kind(method));
  auto refused = refusal_of(method, context);
  if (!refused && diversion_.is_on()) refused = diversion_.refusal_of(method, request, context);
  if (refused) {
    return std::make_unique<UnaryCall>(metrics_, method, context, nullptr, SlowLog::Key(),
                                       std::make_unique<CoroutineCall>(std::move(*refused)));
  }
  context.clock.parsed = net::now();
  // Copy the key for the slow-request log now, because the handler moves the request's content out.
  const SlowLog::Key key = SlowLog::key_of(request);
  auto served = host_.is_restarting()
                    ? std::make_unique<CoroutineCall>(serve_after_restart(&method, &request, &context))
                    : serve(method, request, context);
  if (needs_timer(context)) {
    served = std::make_unique<CoroutineCall>(run_until(*context.deadline, await_outcome(std::move(served))));
  }
  return std::make_unique<UnaryCall>(metrics_, method, context, &slow_log_, key, std::move(served));
}

std::unique_ptr<PendingCall> Dispatcher::serve(const api::Method& method, api::Request& request, CallContext& context) {
  if (auto refused = refusal_by_state(method)) return std::make_unique<CoroutineCall>(std::move(*refused));
  return std::get<UnaryHandler>(rows_[method.index].handler)(method, request, context);
}

net::Awaitable<OutcomeOrRefusal> Dispatcher::serve_after_restart(const api::Method* method, api::Request* request,
                                                                 CallContext* context) {
  co_await host_.await_restart();
  co_return co_await await_outcome(serve(*method, *request, *context));
}

net::Awaitable<StreamEnd> Dispatcher::stream(const api::Method* method, ClientStream* client, CallContext* context) {
  net::assert_thread(replica_thread_);
  CountedCall counted(metrics_, *method, context->caller);
  clients_.on_call(context->caller, metrics_.call_kind(*method));
  const ClientMeter::OpenStream open(clients_, context->caller);
  if (auto refused =
          open.is_admitted() ? refusal_of_stream(*method, *context) : api::to_status(api::Error::too_many_requests)) {
    counted.code = refused->code;
    co_return std::move(*refused);
  }
  if (diversion_.holds(*method, *context)) {
    if (auto refused = co_await diversion_.hold(context)) {
      counted.code = refused->code;
      co_return std::move(*refused);
    }
  }
  if (host_.is_restarting()) co_await host_.await_restart();
  if (auto refused = refusal_by_state(*method)) {
    counted.code = refused->code;
    co_return std::move(*refused);
  }
  const auto& handler = std::get<StreamHandler>(rows_[method->index].handler);
  StreamEnd end = co_await within_deadline(*context, handler(method, client, context));
  counted.code = end ? api::GrpcCode::ok : end.error().code;
  co_return end;
}

net::Awaitable<api::HttpAnswer> Dispatcher::page(PageRequest request, CallContext* context) {
  net::assert_thread(replica_thread_);
  if (lacks_wanted_leader(*context)) co_return api::to_answer(api::to_status(api::Error::no_leader));
  // Probes and metrics are exempt from the check of cross-site requests, because they are public and other web pages
  // link to them.
  if (context->caller.borrows_certificate && !status::leads_to<status::Probe, status::MetricsPage>(request.page)) {
    if (auto refused = host_.guard().judge_borrower(context->caller, request.path)) co_return api::to_answer(*refused);
  }
  // The diagnostic pages below need no client certificate. They contain no keys, and an operator needs them to find out
  // why clients are refused. Requests on the Unix socket need none either, because they come only from users who can
  // read the disk anyway.
  const bool is_about_process =
      status::leads_to<status::Probe, status::MetricsPage, status::MemberTablePage, status::DoctorPage,
                       status::DoorPage, status::StandbyPage>(request.page);
  if (!is_about_process && !request.is_local) {
    if (auto refused = host_.guard().judge_certificate(context->caller, request.path))
      co_return api::to_answer(*refused);
  }
  co_return co_await within_deadline(*context, pages_(std::move(request), context));
}

void Dispatcher::note_refusal(const api::Method& method, api::GrpcCode code) {
  net::assert_thread(replica_thread_);
  CountedCall counted(metrics_, method);
  counted.code = code;
}

// Returns true if the call requires a leader ("hasleader") and this member has none. Such a client wants an error at
// once, and does not want to wait for an election.
bool Dispatcher::lacks_wanted_leader(const CallContext& context) {
  return context.requires_leader && !context.is_resumed && !host_.guard().expects_leader();
}

std::optional<api::Status> Dispatcher::refusal_of(const api::Method& method, const CallContext& context) {
  if (rows_[method.index].method.empty()) return api::refuse_unserved(method.name);
  if (auto refused = host_.guard().judge_certificate(context.caller, method.name)) return refused;
  if (lacks_wanted_leader(context)) return api::to_status(api::Error::no_leader);
  if (context.caller.borrows_certificate) return host_.guard().judge_borrower(context.caller, method.name);
  return std::nullopt;
}

std::optional<api::Status> Dispatcher::refusal_by_state(const api::Method& method) {
  if (host_.guard().serves(calls::any) || is_for_operators(method)) return std::nullopt;
  return host_.guard().refusal_of(calls::any);
}

std::optional<api::Status> Dispatcher::refusal_of_stream(const api::Method& method, CallContext& context) {
  context.is_resumed = diversion_.may_be_resumed(method, context);
  if (auto refused = refusal_of(method, context)) return refused;
  if (auto refused = diversion_.refusal_of_stream(method, context)) return refused;
  if (context.is_resumed) diversion_.on_resumed(method);
  return std::nullopt;
}

}  // namespace whitewater::service
