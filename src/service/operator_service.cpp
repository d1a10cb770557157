#include "service/operator_service.hpp"

#include <boost/json/parse.hpp>
#include <utility>

#include "api/descriptors.hpp"
#include "api/json/codec.hpp"
#include "api/json/writer.hpp"
#include "base/json_fields.hpp"
#include "service/guard.hpp"
#include "service/maintenance_service.hpp"
#include "service/quota_pages.hpp"
#include "status/damage_reports.hpp"
#include "status/door.hpp"
#include "status/quotas.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration health_watch_interval = base::milliseconds(200);
constexpr std::size_t login_bytes_max = 4096;

// Returns a JSON response that browsers and proxies must not cache, so that the next user cannot see it.
api::HttpAnswer private_json(std::string text) {
  api::HttpAnswer answer = status::answer_json(std::move(text));
  answer.headers.push_back({"Cache-Control", "no-store"});
  return answer;
}

api::HttpAnswer private_json(boost::system::result<std::string, api::Status>&& text) {
  return text ? private_json(*text + '\n') : api::to_answer(text.error());
}

}  // namespace

net::Awaitable<api::HttpAnswer> OperatorService::page(PageRequest request, CallContext* context) {
  Caller* caller = &context->caller;
  status::Page& page = request.page;
  if (auto* wanted = std::get_if<status::Probe>(&page)) co_return co_await probe(std::move(*wanted));
  if (std::holds_alternative<status::MetricsPage>(page)) co_return status::answer_metrics(registry_.expose());
  if (std::holds_alternative<status::ChangesRequest>(page))
    co_return co_await changes(std::move(request.body), context);
  if (const auto* wanted = std::get_if<status::RestoreRequest>(&page)) {
    co_return co_await restore(*wanted, std::move(request.body), caller);
  }
  if (std::holds_alternative<status::ViewerLogin>(page))
    co_return co_await log_in_viewer(std::move(request.body), context);
  if (std::holds_alternative<status::OverviewPage>(page)) co_return co_await overview(&request, caller);
  if (std::holds_alternative<status::TopPage>(page)) co_return co_await top(&request, caller);
  if (std::holds_alternative<status::QuotaRequest>(page)) co_return co_await quotas(&request, caller);
  if (std::holds_alternative<status::StandbyRequest>(page)) co_return co_await order_standby(&request, caller);
  if (std::holds_alternative<status::DoorPage>(page))
    co_return private_json(status::encode_door({host_.node(), takes_logins(), request.is_local ? pass_ : ""}));
  if (std::holds_alternative<status::StatusPage>(page)) co_return co_await own_status(&request, caller);
  if (const auto refused = co_await admit(&request, caller)) co_return api::to_answer(*refused);
  if (const auto* wanted = std::get_if<status::MemberTablePage>(&page))
    co_return co_await member_table(*wanted, caller);
  if (std::holds_alternative<status::MembershipPage>(page)) co_return status::answer_json(view_.membership_history());
  if (std::holds_alternative<status::StandbyPage>(page)) co_return private_json(co_await view_.standby({}));
  if (const auto* wanted = std::get_if<status::DoctorPage>(&page)) co_return co_await doctor(*wanted);
  if (const auto* wanted = std::get_if<status::CheckRequest>(&page)) co_return co_await check(wanted->begins, caller);
  if (const auto* wanted = std::get_if<status::DrainRequest>(&page)) {
    const bool is_beside = request.is_local || is_member(*caller) || net::are_equal_secrets(wanted->pass, pass_);
    co_return co_await drain(*wanted, is_beside);
  }
  co_return co_await set_peers_closed(std::get<status::ClosureRequest>(page).closes, caller);
}

net::Awaitable<std::optional<api::Status>> OperatorService::admit(const PageRequest* request, Caller* caller) {
  if (std::holds_alternative<status::ClosureRequest>(request->page))
    co_return co_await host_.guard().admit(caller, administrator("Peers", Reach::cluster));
  // A caller that presents the members' shared secret or certificate, and no user token, is admitted without looking up
  // any user in the store. The operator's endpoints diagnose this process, so they must work while its store is missing
  // or stale.
  const bool acts_as_member = is_member(*caller) && caller->token.empty();
  // Starting `whitewater check` puts load on every member, so always verify that the caller is an administrator. The
  // other requests skip that step if the local store says that auth is disabled, although the store may be stale.
  // Reading the results of `whitewater check` is one of those requests: the results reveal no more than `doctor`, and
  // must be available during a repair.
  const auto* check = std::get_if<status::CheckRequest>(&request->page);
  if (check != nullptr && check->begins && !acts_as_member)
    co_return co_await host_.guard().admit(caller, administrator("Check"));
  if (acts_as_member || !knows_of_auth()) co_return std::nullopt;
  if (std::holds_alternative<status::DrainRequest>(request->page))
    co_return co_await host_.guard().admit(caller, administrator("Drain"));
  // Members fetch each other's status with a MemberTablePage request that has `is_own_row` set. While the cluster
  // allows plaintext between members, a member may have no secret or certificate to identify itself. So such a request
  // needs a login only once plaintext is forbidden.
  const auto* table = std::get_if<status::MemberTablePage>(&request->page);
  const bool is_own_row = table != nullptr && table->is_own_row;
  if (is_own_row && view_.own_row().peer_tls != status::PeerTls::closed) co_return std::nullopt;
  if (stands_in_for_login(*request)) co_return std::nullopt;
  if (check != nullptr) co_return co_await host_.guard().admit(caller, administrator("Check"));
  co_return co_await host_.guard().admit(caller, any_user(request->path));
}

bool OperatorService::knows_of_auth() {
  if (is_out_for_damage(host_)) return host_.was_guarded();
  return host_.replica() != nullptr && host_.replica()->store().auth().is_enabled();
}

bool OperatorService::takes_logins() {
  const status::ServingState state = host_.guard().state();
  return state.serves(calls::client) && state.has_caught_up && host_.replica()->node().expects_leader();
}

// Returns true if a request over the local Unix socket may skip the login. That is allowed while this member cannot
// process logins, for example because it has no leader. An operator needs `doctor` most in such a state. The exemption
// is safe because only root and this process's user can use the socket.
bool OperatorService::stands_in_for_login(const PageRequest& request) {
  return request.is_local && knows_of_auth() && !takes_logins();
}

net::Awaitable<api::HttpAnswer> OperatorService::own_status(const PageRequest* request, Caller* caller) {
  if (!stands_in_for_login(*request) && !is_out_for_damage(host_)) {
    if (const auto refused = co_await host_.guard().admit(caller, any_user("Status")))
      co_return api::to_answer(*refused);
  }
  const Reply<pb::StatusResponse> reply = status_of(host_);
  std::string wire;
  api::append_response(reply.header, api::Encoded{reply.response.SerializeAsString()}, wire);
  co_return private_json(api::to_json(api::message_type(reply.response.GetTypeName()), wire));
}

net::Awaitable<api::HttpAnswer> OperatorService::set_peers_closed(bool closes, const Caller* caller) {
  // This request sets whether the cluster accepts unauthenticated plaintext connections from members, so it requires
  // the members' own credentials. Administrator rights are not enough: with auth disabled every client has them, and
  // could allow plaintext and then pose as a member.
  if (!is_member(*caller)) {
    const api::Status refusal{
        api::GrpcCode::permission_denied,
        "this needs the secret or a certificate of the members: --peer-secret-file, or in Kubernetes "
        "`kubectl exec POD -- whitewater peers ...`"};
    host_.guard().note_refusal(*caller, "Peers", refusal);
    co_return api::to_answer(refusal);
  }
  Audit audit(host_.guard(), *caller, closes ? "PeersClose" : "PeersOpen");
  const auto refused = co_await view_.set_peers_closed(closes);
  audit.set_outcome(refused);
  co_return refused ? api::to_answer(*refused) : status::answer_json("{}\n");
}

net::Awaitable<api::HttpAnswer> OperatorService::member_table(status::MemberTablePage page, const Caller* caller) {
  std::vector<status::MemberRow> rows;
  if (page.is_own_row) {
    rows.push_back(view_.own_row());
    // This member's status may be readable without a login. So include the names of its clients only if the caller has
    // proved that it is a member.
    if (page.has_stats) rows.back().stats = view_.own_stats(is_member(*caller));
  } else {
    rows = co_await view_.all_rows();
  }
  co_return status::answer_json(status::encode_member_table(rows));
}

net::Awaitable<api::HttpAnswer> OperatorService::doctor(status::DoctorPage page) {
  status::DoctorInput facts = co_await view_.doctor();
  facts.members_wanted = page.members_wanted;
  co_return status::answer_json(status::encode_doctor(facts, status::diagnose(facts)));
}

net::Awaitable<api::HttpAnswer> OperatorService::check(bool begins, const Caller* caller) {
  std::optional<Audit> audit;
  if (begins) audit.emplace(host_.guard(), *caller, "Check");
  const std::vector<repair::MemberReport> reports = co_await host_.check(begins);
  if (audit) audit->set_outcome(Guard::Refusal());
  co_return private_json(status::encode_reports(reports) + '\n');
}

net::Awaitable<api::HttpAnswer> OperatorService::overview(const PageRequest* request, Caller* caller) {
  if (!host_.guard().is_viewer(*caller)) {
    // Return every refusal as `unauthenticated`, because that status makes the cluster's web page show its login form.
    // Logging in is the right next step, whatever the reason for the refusal.
    if (auto refused = co_await admit(request, caller)) {
      co_return api::to_answer(api::Status{api::GrpcCode::unauthenticated, std::move(refused->message)});
    }
  }
  co_return private_json(co_await overview_.get(&view_));
}

net::Awaitable<api::HttpAnswer> OperatorService::top(const PageRequest* request, Caller* caller) {
  Guard& guard = host_.guard();
  bool is_root = false;
  if (const auto viewer = guard.viewer_rights(*caller)) {
    is_root = viewer->is_administrator() && guard.serves(calls::client);
  } else if (const auto refused = co_await admit(request, caller)) {
    co_return api::to_answer(*refused);
  } else if (guard.serves(calls::client) && (is_member(*caller) || guard.rights_of(*caller).is_administrator())) {
    // The local store says that the caller is an administrator, but the store may be stale. Confirm that with
    // Guard::admit(), which also takes permission changes into account that this member has not applied yet.
    is_root = !co_await guard.admit(caller, administrator("Top"));
  }
  status::TopPage page = std::get<status::TopPage>(request->page);
  page.may_name_keys &= is_root;
  if (!page.may_name_keys) page.prefix.clear();
  co_return private_json(co_await view_.top(std::move(page)));
}

net::Awaitable<api::HttpAnswer> OperatorService::quotas(const PageRequest* request, Caller* caller) {
  const bool is_change = std::get<status::QuotaRequest>(request->page).is_change;
  const QuotaList list =
      co_await (is_change ? change_quota(&host_, request->body, caller) : list_quotas(&host_, caller));
  co_return list ? private_json(status::to_json(*list) + '\n') : api::to_answer(list.error());
}

net::Awaitable<api::HttpAnswer> OperatorService::order_standby(const PageRequest* request, Caller* caller) {
  using Action = status::StandbyOrder::Action;
  if (const auto refused = co_await host_.guard().admit(caller, administrator("Standby", Reach::cluster)))
    co_return api::to_answer(*refused);
  auto order = status::parse_order(request->body);
  if (!order) co_return api::to_answer(order.error());
  std::optional<Audit> audit;
  if (const auto action = order->action; action == Action::forward || action == Action::stop_forwarding ||
                                         action == Action::promote || action == Action::force)
    audit.emplace(host_.guard(), *caller, "Standby", std::vector<base::LogField>{{"order", describe(action)}});
  auto answer = co_await view_.standby(std::move(*order));
  if (audit) audit->set_outcome(answer ? Guard::Refusal() : answer.error());
  co_return private_json(std::move(answer));
}

net::Awaitable<api::HttpAnswer> OperatorService::log_in_viewer(std::string body, const CallContext* context) {
  boost::system::error_code error;
  const boost::json::value login = body.size() <= login_bytes_max ? boost::json::parse(body, error) : nullptr;
  if (!login.is_object()) {
    co_return api::to_answer(api::Status{api::GrpcCode::invalid_argument,
                                         R"(a login is {"name":"...","password":"..."}, in at most 4 KiB)"});
  }
  const auto answer = co_await auth_.log_in_viewer(base::text_of(login.get_object(), "name"),
                                                   base::text_of(login.get_object(), "password"), context);
  if (!answer) co_return api::to_answer(answer.error());
  std::string text;
  api::JsonWriter(text).begin_object().key("token").string(answer->response.token()).end_object();
  co_return private_json(text + '\n');
}

net::Awaitable<api::HttpAnswer> OperatorService::drain(status::DrainRequest request, bool is_beside) {
  // Only a process on this machine may drain this member. Otherwise any client could take all members out of service
  // until they are restarted.
  //
  // `is_beside` is true if the caller used the local Unix socket, or presented the members' credentials or a secret
  // that is handed out only on that socket. A loopback address is not enough, because requests through a sidecar proxy
  // or a port-forward have one too.
  if (!is_beside) {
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

net::Awaitable<api::HttpAnswer> OperatorService::changes(std::string question, CallContext* context) {
  auto increment = co_await backup_.increment(std::move(question), context);
  if (!increment) co_return api::to_answer(increment.error());
  co_return api::HttpAnswer{.content_type = "application/octet-stream", .body = std::move(*increment), .headers = {}};
}

// The restored data itself defines the users, so no user login can authorize a restore. Instead, the caller must
// present the secret or certificate with which the members authenticate each other, if they use one.
net::Awaitable<api::HttpAnswer> OperatorService::restore(status::RestoreRequest wanted, std::string piece,
                                                         const Caller* caller) {
  if (view_.has_member_credentials() && !is_member(*caller)) {
    const api::Status refusal{api::GrpcCode::permission_denied,
                              "this needs the secret or a certificate of the members: --peer-secret-file"};
    host_.guard().note_refusal(*caller, "Restore", refusal);
    co_return api::to_answer(refusal);
  }
  if (wanted.is_piece) {
    if (const auto refused = co_await view_.take_restored(wanted.offset, piece)) co_return api::to_answer(*refused);
  }
  const api::RestoreState state = view_.restore_state();
  co_return api::HttpAnswer{.body = wanted.asks_founders != 0 ? std::to_string(state.founders) + "\n" : encode(state),
                            .headers = {}};
}

net::Awaitable<api::HttpAnswer> OperatorService::probe(status::Probe wanted) {
  status::HealthInput input = view_.health();
  if (wanted.need != status::ProbeNeed::nothing) {
    ReplicaAccess* replica = host_.replica();
    if (replica == nullptr) {
      input.proof_error = host_.reason_without_replica();
    } else if (!input.is_leader_known) {
      // Without a leader, fail the health probe at once. Waiting for an election could outlast the HTTP client's
      // timeout, and the client would then learn no reason.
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

net::Awaitable<Answer<OperatorService::HealthResponse>> OperatorService::check_health(HealthRequest request,
                                                                                      CallContext* /*context*/) {
  // Only the health of the whole member can be checked, not that of a single gRPC service.
  if (!request.service().empty()) co_return api::Status{api::GrpcCode::not_found, "unknown service"};
  Reply<HealthResponse> reply;
  reply.response.set_status(status::is_ready(view_.health()) ? HealthResponse::SERVING : HealthResponse::NOT_SERVING);
  co_return reply;
}

net::Awaitable<StreamEnd> OperatorService::watch_health(Stream<HealthRequest, HealthResponse>* stream,
                                                        CallContext* context) {
  const auto request = co_await stream->read();
  if (!request) co_return api::Status{api::GrpcCode::internal, "the request is no health check"};
  for (auto told = HealthResponse::UNKNOWN;; co_await net::sleep_for(health_watch_interval)) {
    auto answer = co_await check_health(*request, context);
    if (!answer) co_return answer.error();
    if (answer->response.status() == told) continue;
    told = answer->response.status();
    co_await stream->write(std::move(*answer));
  }
}

}  // namespace whitewater::service
