#include "gateway/http_gateway.hpp"

#include <fmt/format.h>

#include "gateway/stages.hpp"

namespace whitewater::gateway {
namespace {

// A client that sends this field gets the stages of its request back as Server-Timing.
constexpr std::string_view timing_field = "whitewater-timing";

double milliseconds_of(base::Duration duration) { return static_cast<double>(duration.count()) * 1e-6; }

net::HttpResponse to_response(api::HttpAnswer answer) {
  net::HttpResponse response;
  response.status = static_cast<unsigned>(answer.status);
  response.content_type = std::string(answer.content_type);
  response.body = std::move(answer.body);
  if (answer.is_rpc) response.headers.emplace_back("Grpc-Metadata-Content-Type", "application/grpc");
  for (api::HttpHeader& header : answer.headers) response.headers.emplace_back(header.name, std::move(header.value));
  return response;
}

void allow_other_origins(net::HttpResponse& response) {
  for (const api::HttpHeader& field : api::cors_headers()) response.headers.emplace_back(field.name, field.value);
}

std::string server_timing(const service::StageClock& clock, base::Instant answered) {
  const auto& [times, applied] = *clock.logged;
  const auto since = [&](std::optional<base::Instant> end) {
    return end ? milliseconds_of(*end - times.proposed) : -1.0;
  };
  return fmt::format(
      "accept;dur={:.4f}, queue;dur={:.4f}, log_write;dur={:.4f}, replicate;dur={:.4f}, commit;dur={:.4f}, "
      "apply;dur={:.4f}, reply;dur={:.4f}, total;dur={:.4f}",
      milliseconds_of(clock.parsed - clock.received), milliseconds_of(times.proposed - clock.parsed),
      since(times.log_written), since(times.replicated), since(times.committed),
      times.committed ? milliseconds_of(applied - *times.committed) : -1.0, milliseconds_of(answered - applied),
      milliseconds_of(answered - clock.received));
}

}  // namespace

HttpGateway::HttpGateway(std::string version, Services services, service::Host& host, OperatorView& view,
                         status::Registry& registry, status::ServerMetrics& metrics)
    : version_(std::move(version)),
      calls_(services, metrics),
      backup_(services.backup),
      host_(host),
      view_(view),
      registry_(registry),
      metrics_(metrics) {}

net::Awaitable<net::HttpResponse> HttpGateway::handle(net::HttpRequest request) {
  if (request.is_body_too_large) {
    const std::size_t limit = calls_.message_bytes_max();
    co_return to_response(api::body_too_large(request.content_length.value_or(api::http_body_bytes_for(limit)), limit));
  }
  service::CallContext context;
  context.clock.received = request.received_at;
  context.caller = caller_of(request.headers, request.origin);
  status::Route route = status::route(request.method, request.target, version_);
  const bool is_api = std::holds_alternative<const api::GatewayPath*>(route) ||
                      std::holds_alternative<status::ChangesRequest>(route) ||
                      std::holds_alternative<status::RestoreRequest>(route);
  if ((is_api && (request.is_local || !serves_api_)) || (request.origin && request.origin->is_grpc_only)) {
    co_return to_response(api::to_answer(api::Status{api::GrpcCode::not_found, "not served at this address"}));
  }
  JsonAnswer answer;
  if (const auto* method = std::get_if<const api::GatewayPath*>(&route)) {
    if (auto stream = calls_.open_stream(**method, request)) {
      allow_other_origins(*stream);
      co_return std::move(*stream);
    }
    answer = co_await calls_.answer(*method, &request, &context);
  } else if (auto* wanted_probe = std::get_if<status::Probe>(&route)) {
    answer = co_await probe(std::move(*wanted_probe));
  } else if (std::holds_alternative<status::MetricsPage>(route)) {
    answer = status::answer_metrics(registry_.expose());
  } else if (std::holds_alternative<status::ChangesRequest>(route)) {
    answer = co_await changes(std::move(request.body), &context);
  } else if (const auto* wanted_restore = std::get_if<status::RestoreRequest>(&route)) {
    answer = co_await restore(*wanted_restore, &request, &context.caller);
  } else if (auto* ready = std::get_if<api::HttpAnswer>(&route)) {
    answer = std::move(*ready);
  } else {
    answer = co_await operator_page(std::move(route), &request, &context.caller);
  }
  auto* parted = std::get_if<net::HttpResponse>(&answer);
  net::HttpResponse response =
      parted != nullptr ? std::move(*parted) : to_response(std::get<api::HttpAnswer>(std::move(answer)));
  allow_other_origins(response);
  if (context.clock.logged) {
    const base::Instant answered = net::now();
    record_stages(metrics_, context.clock, answered);
    if (request.headers.contains(timing_field)) {
      response.headers.emplace_back("Server-Timing", server_timing(context.clock, answered));
    }
  }
  co_return response;
}

net::Awaitable<std::optional<api::Status>> HttpGateway::admit(const status::Route* route,
                                                              const net::HttpRequest* request,
                                                              service::Caller* caller) {
  if (std::holds_alternative<status::ClosureRequest>(*route))
    co_return co_await host_.guard().admit(caller, service::administrator("Peers", service::Reach::cluster));
  // The other pages are about this process, and tell why it has not caught up. A member's credential needs no store.
  const service::ReplicaAccess* replica = host_.replica();
  const bool is_member = request->origin && request->origin->is_member && caller->token.empty();
  if (is_member || replica == nullptr || !replica->store().auth().is_enabled()) co_return std::nullopt;
  if (std::holds_alternative<status::DrainRequest>(*route))
    co_return co_await host_.guard().admit(caller, service::administrator("Drain"));
  // Members ask each other for this, and have nothing to prove themselves with before the cluster is closed.
  const bool is_own_row = std::holds_alternative<status::MemberTablePage>(*route) && request->query() == "self=1";
  if (is_own_row && view_.own_row().peer_tls != "closed") co_return std::nullopt;
  // `doctor` is needed most when no login is possible.
  const bool takes_logins = replica->has_caught_up() && !replica->node().leader().is_zero();
  if (!takes_logins && view_.is_command_beside(request->connection)) co_return std::nullopt;
  co_return co_await host_.guard().admit(caller, service::any_user(request->path()));
}

net::Awaitable<api::HttpAnswer> HttpGateway::operator_page(status::Route route, const net::HttpRequest* request,
                                                           service::Caller* caller) {
  if (const auto refused = co_await admit(&route, request, caller)) co_return api::to_answer(*refused);
  if (std::holds_alternative<status::MemberTablePage>(route)) co_return co_await member_table(request);
  if (std::holds_alternative<status::MembershipPage>(route)) co_return status::answer_json(view_.membership_history());
  if (const auto* report = std::get_if<status::DoctorPage>(&route)) co_return co_await doctor(*report);
  const bool is_member = request->origin && request->origin->is_member;
  if (const auto* wanted = std::get_if<status::DrainRequest>(&route)) {
    caller->is_beside = request->is_local || is_member || view_.is_command_beside(request->connection);
    co_return co_await drain(*wanted, *caller);
  }
  // Without auth every client is an administrator, and none of them may undo what keeps it from speaking as a member.
  if (!is_member) {
    const api::Status refusal{
        api::GrpcCode::permission_denied,
        "this needs the secret or a certificate of the members: --peer-secret-file, or in Kubernetes "
        "`kubectl exec POD -- whitewater peers ...`"};
    host_.guard().note_refusal(*caller, "Peers", refusal);
    co_return api::to_answer(refusal);
  }
  const bool closes = std::get<status::ClosureRequest>(route).closes;
  service::Audit audit(host_.guard(), *caller, closes ? "PeersClose" : "PeersOpen");
  const auto refused = co_await view_.set_peers_closed(closes);
  audit.set_outcome(refused);
  co_return refused ? api::to_answer(*refused) : status::answer_json("{}\n");
}

net::Awaitable<api::HttpAnswer> HttpGateway::member_table(const net::HttpRequest* request) {
  std::vector<status::MemberRow> rows;
  if (request->query() == "self=1") {
    rows.push_back(view_.own_row());
  } else {
    rows = co_await view_.all_rows();
  }
  co_return status::answer_json(status::encode_member_table(rows));
}

net::Awaitable<api::HttpAnswer> HttpGateway::doctor(status::DoctorPage page) {
  status::DoctorInput facts = co_await view_.doctor();
  facts.members_wanted = page.members_wanted;
  co_return status::answer_json(status::encode_doctor(facts, status::diagnose(facts)));
}

net::Awaitable<api::HttpAnswer> HttpGateway::drain(status::DrainRequest request, service::Caller caller) {
  // Only a process beside this one may drain it: otherwise every client could take all members out of service until
  // they are restarted. The client's address proves nothing, because a sidecar proxy and a port-forward make it one of
  // this machine. The holder of the members' credentials counts as beside.
  if (!caller.is_beside) {
    co_return api::to_answer(api::Status{
        api::GrpcCode::permission_denied,
        "a member is drained from its own machine alone, and not over the network: run `whitewater drain` there, in "
        "Kubernetes `kubectl exec POD -- whitewater drain`"});
  }
  const bool is_drained = co_await host_.drain(base::milliseconds(request.timeout_ms));
  if (is_drained) co_return status::answer_json("{\"drained\":true}\n");
  co_return api::to_answer(api::Status{
      api::GrpcCode::unavailable, "this member is not ready any more, but nobody took over its leadership in time"});
}

net::Awaitable<api::HttpAnswer> HttpGateway::changes(std::string question, service::CallContext* context) {
  auto increment = co_await backup_.increment(std::move(question), context);
  if (!increment) co_return api::to_answer(increment.error());
  co_return api::HttpAnswer{.content_type = "application/octet-stream", .body = std::move(*increment), .headers = {}};
}

// Restored data decides who the users are, so no user can vouch for it. Whoever may speak as a member may bring it.
net::Awaitable<api::HttpAnswer> HttpGateway::restore(status::RestoreRequest wanted, const net::HttpRequest* request,
                                                     const service::Caller* caller) {
  if (view_.has_member_credentials() && !(request->origin && request->origin->is_member)) {
    const api::Status refusal{api::GrpcCode::permission_denied,
                              "this needs the secret or a certificate of the members: --peer-secret-file"};
    host_.guard().note_refusal(*caller, "Restore", refusal);
    co_return api::to_answer(refusal);
  }
  if (wanted.is_piece) {
    if (const auto refused = co_await view_.take_restored(wanted.offset, request->body))
      co_return api::to_answer(*refused);
  }
  co_return api::HttpAnswer{.body = encode(view_.restore_state()), .headers = {}};
}

net::Awaitable<api::HttpAnswer> HttpGateway::probe(status::Probe wanted) {
  status::HealthInput input = view_.health();
  if (wanted.need != status::ProbeNeed::nothing) {
    service::ReplicaAccess* replica = host_.replica();
    if (replica == nullptr) {
      input.proof_error = host_.reason_without_replica();
    } else if (!input.is_leader_known) {
      // A probe does not wait for an election: its caller would give up first and learn nothing.
      input.proof_error = api::to_status(api::Error::no_leader).message;
    } else if (wanted.need == status::ProbeNeed::linearizable_read) {
      const auto barrier = co_await replica->read_barrier();
      input.proof_error = barrier ? "" : api::to_status(barrier.error()).message;
    } else {
      input.proof_error = co_await commit_probe_.prove(replica);
    }
  }
  const api::HttpAnswer answer = status::answer_probe(wanted, input);
  if (wanted.kind == status::ProbeKind::health) {
    (answer.status == 200 ? metrics_.health_success : metrics_.health_failures).add();
  }
  co_return answer;
}

}  // namespace whitewater::gateway
