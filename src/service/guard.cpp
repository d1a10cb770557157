#include "service/guard.hpp"

#include <utility>

#include "base/assert.hpp"
#include "service/damage.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration refusal_line_interval = base::seconds(60);  // of one cause, user and address

std::string source_of(const Caller& caller) { return caller.origin ? caller.origin->address : std::string(); }

std::string name_of(const Caller& caller) {
  if (!caller.actor.user.empty()) return caller.actor.user.substr(0, kv::auth_name_bytes_max);
  return caller.actor.is_member || is_member(caller) ? "(member)" : "(anonymous)";
}

}  // namespace

api::Status refuse_because(api::Error error, const char* reason) {
  api::Status refusal = api::to_status(error);
  refusal.reason = reason;
  return refusal;
}

Need any_user(std::string_view call, Reach reach) {
  return {.call = call, .is_met = [](const kv::Rights&) { return true; }, .is_for_keys = false, .reach = reach};
}

Need administrator(std::string_view call, Reach reach) {
  return {.call = call,
          .is_met = &kv::Rights::is_administrator,
          .is_for_keys = false,
          .reach = reach,
          .is_judged_once = true};
}

Need may_write(std::string_view call, const kv::Command* command) {
  const auto is_met = [command](const kv::Rights& rights) { return !rights.refusal_of(*command); };
  return {.call = call, .is_met = is_met, .reach = Reach::cluster};
}

api::Status refuse_before_auth() {
  return {api::GrpcCode::unavailable, "etcdserver: authentication is being enabled; try again"};
}

Guard::Guard(GuardOptions options, Host& host, base::LogSink& sink)
    : host_(host),
      sink_(sink),
      tokens_(std::move(options.tokens)),
      viewer_tokens_({.ttl_seconds = tokens_.options().ttl_seconds}),
      takes_common_names_(options.takes_common_names),
      needs_certificates_(options.needs_certificates),
      lines_(1, refusal_line_interval) {}

status::ServingState Guard::state() {
  const ReplicaAccess* replica = host_.replica();
  if (replica == nullptr) return {.has_replica = false};
  const kv::Store& store = replica->store();
  const Standby* standby = host_.standby();
  return {.is_store_damaged = replica->is_store_damaged(),
          .is_outranked = host_.is_outranked(),
          .is_diverged = replica->is_diverged(),
          .has_caught_up = replica->has_caught_up(),
          .serves_before_catch_up = serves_before_catch_up_,
          .waits_for_auth = waits_for_auth_ && !store.auth().was_ever_enabled(),
          .is_disputed = host_.condition() == repair::Condition::disputed,
          .is_read_only = replica->is_read_only(),
          .is_standby = standby != nullptr,
          .is_loading = standby != nullptr && standby->withholds_keys(),
          .is_stale = standby != nullptr && standby->is_stale(),
          .is_fenced = !store.standby().fences.empty()};
}

// Clients know "no leader" as an error after which nothing has happened. etcd's Go client repeats no write all the same, so
// the Frontend keeps gRPC's channels away from such a member. The operator's texts may advise steps that a client must not take.
Guard::Refusal Guard::refusal_of(status::CallClass call) {
  using enum status::Obstacle;
  switch (state().obstacle_to(call)) {
    case no_replica:
      return refuse_because(
          api::Error::no_leader,
          "this member is not in a cluster now; ask another one. `whitewater doctor` tells its operator why");
    case store_damaged:
      return refuse_for_damage();
    case outranked:
      return refuse_because(api::Error::no_leader,
                            "this member belongs to another cluster than its peers, and takes no clients; ask another "
                            "one. `whitewater doctor` tells its operator more");
    case diverged:
      return refuse_because(api::Error::no_leader,
                            "this member holds another history than its peers, and takes no clients; ask another one. "
                            "`whitewater doctor` tells its operator more");
    case catching_up:
      return refuse_because(
          api::Error::no_leader,
          host_.replica()->node().leader().is_zero()
              ? "this member serves no client until it has caught up with a leader; if the majority is gone "
                "for good, `whitewater doctor` names the way, and --serve-before-catch-up lets you read its keys"
              : "this member is catching up; ask another one, or try again");
    case enabling_auth:
      return refuse_before_auth();
    case disputed:
      return refuse_because(
          api::Error::corrupt_cluster,
          "the members' data differ, and no majority agrees. `whitewater doctor` tells their operator more");
    case read_only:
      return refuse_because(
          api::Error::corrupt_cluster,
          "this member's store is damaged, and can only be read. `whitewater doctor` tells its operator more");
    case standby_loading:
      return host_.standby()->withholds_keys();
    case standby:
      return api::to_status(kv::ErrorCode::standby);
    case fenced:
      return api::to_status(kv::ErrorCode::fenced);
    default:
      return std::nullopt;  // No other obstacle is in a call class: see status::served_anyway.
  }
}

bool Guard::expects_leader() {
  const ReplicaAccess* replica = host_.replica();
  if (replica == nullptr || !replica->node().expects_leader() || host_.is_outranked()) return false;
  const Standby* standby = host_.standby();
  return standby == nullptr || !standby->is_stale();
}

net::Awaitable<Guard::Refusal> Guard::wait_for_store() {
  base::Result<void> barrier;
  if (ReplicaAccess* replica = host_.replica()) barrier = co_await replica->read_barrier();
  if (auto refused = refusal_of(calls::store)) co_return refused;
  co_return barrier ? Refusal() : api::to_status(barrier.error());
}

bool Guard::is_idle_for(const Caller& caller) {
  const bool has_identity = !caller.token.empty() || is_member(caller) || takes_common_names_;
  return !has_identity && !waits_for_auth_ && serves(calls::never_forwarded) &&
         !host_.replica()->store().auth().is_enabled();
}

// Without a leader, a call that this member can answer alone is judged by its own store, or refused at once.
net::Awaitable<Guard::Refusal> Guard::catch_up(Reach reach) {
  Refusal refusal = refusal_of(calls::store);
  if (!refusal && (reach == Reach::cluster || host_.replica()->node().expects_leader()))
    refusal = co_await wait_for_store();
  co_return serves(calls::client) ? refusal : refusal_of(calls::client);
}

net::Awaitable<Guard::Refusal> Guard::admit_stream() {
  if (!serves(calls::client)) {
    if (auto refused = co_await catch_up(Reach::member)) co_return refused;
  }
  if (Standby* standby = host_.standby()) co_await standby->wait_for_keys();
  co_return refusal_of(calls::keys);
}

// Without auth the certificate alone keeps strangers out, and a caller without a name may do everything.
Guard::Refusal Guard::judge_borrower(const Caller& caller, std::string_view call) {
  if (serves(calls::client) && host_.replica()->store().auth().is_enabled()) return std::nullopt;
  const api::Status refusal{
      api::GrpcCode::permission_denied,
      "a page of another site may not use the browser's certificate; type this address, or open /ui"};
  note_refusal(caller, call, refusal);
  return refusal;
}

Guard::Refusal Guard::judge_certificate(const Caller& caller, std::string_view call) {
  if (!needs_certificates_ || is_member(caller) || (caller.origin && caller.origin->has_certificate))
    return std::nullopt;
  const api::Status refusal{
      api::GrpcCode::permission_denied,
      "etcdserver: this cluster needs a client certificate, as its source does; `whitewater doctor` tells its operator more"};
  note_refusal(caller, call, refusal);
  return refusal;
}

kv::Rights Guard::rights_of(const Caller& caller) {
  const kv::Store& store = host_.replica()->store();
  return {store.auth(), store.leases(), caller.actor};
}

net::Awaitable<Guard::Refusal> Guard::admit(Caller* caller, Need need) {
  ReplicaAccess* replica = host_.replica();
  const bool catches_up = need.is_judged_once || !serves(calls::client);
  if (catches_up) {
    if (auto refused = co_await catch_up(need.reach)) co_return refused;
  }
  if (need.is_for_keys && state().is_loading) co_await host_.standby()->wait_for_keys();
  Refusal refusal = check(*caller, need);
  if (may_be_behind(*caller, refusal) && !catches_up && replica->node().expects_leader()) {
    (void)co_await replica->read_barrier();
    if (auto refused = refusal_of(calls::store)) co_return refused;
    refusal = check(*caller, need);
  }
  if (refusal) note_refusal(*caller, need.call, *refusal);
  co_return refusal;
}

bool Guard::admits_at_once(Caller& caller, const Need& need) {
  if (need.is_judged_once) return false;
  return is_idle_for(caller) || (serves(calls::client) && !may_be_behind(caller, check(caller, need)));
}

// This member may not have applied yet what the caller has seen at another: a new right, or that auth is enabled.
bool Guard::may_be_behind(const Caller& caller, const Refusal& refusal) {
  return refusal || (!caller.token.empty() && !host_.replica()->store().auth().is_enabled());
}

Guard::Refusal Guard::check(Caller& caller, const Need& need) {
  const status::CallClass call = need.is_for_keys ? calls::keys : calls::client;
  if (auto refused = refusal_of(is_member(caller) ? call : call | status::Obstacle::enabling_auth)) return refused;
  if (caller.actor == kv::Actor()) {
    if (auto refused = identify(caller, need)) return refused;
  }
  const kv::Rights rights = rights_of(caller);
  if (const auto refused = rights.identity_refusal()) return api::to_status(*refused);
  if (rights.is_administrator() || need.is_met(rights)) return std::nullopt;
  return api::to_status(api::Error::permission_denied);
}

// A token comes before a certificate, as in etcd.
Guard::Refusal Guard::identify(Caller& caller, const Need& need) {
  const kv::Store& store = host_.replica()->store();
  if (store.level() < kv::level_users) return std::nullopt;  // no command may carry an actor yet
  if (caller.token.empty()) {
    caller.actor.is_member = is_member(caller);
    const bool is_named =
        takes_common_names_ && caller.origin && caller.origin->common_name.size() <= kv::auth_name_bytes_max;
    if (is_named) caller.actor.user = caller.origin->common_name;
    return std::nullopt;
  }
  const kv::AuthSettings& settings = store.auth().settings();
  if (!settings.is_enabled) return std::nullopt;
  const auth::Claims* claims = claims_of(caller.token);
  if (claims == nullptr) return api::to_status(api::Error::invalid_auth_token);
  if (need.is_for_keys && tokens_.options().jwt && claims->revision < settings.revision) {
    return api::to_status(api::Error::old_auth_revision);
  }
  caller.actor = {claims->user, claims->revision};
  return std::nullopt;
}

const auth::Claims* Guard::claims_of(std::string_view token) {
  const kv::Store& store = host_.replica()->store();
  if (store.auth().lacks_token_key() && !tokens_.options().jwt) return nullptr;
  constexpr std::string_view scheme = "Bearer ";
  if (token.starts_with(scheme)) token.remove_prefix(scheme.size());
  return tokens_.verify(token, store.auth().settings().token_key, host_.unix_seconds());
}

std::string_view Guard::user_of_token(std::string_view token) {
  if (token.empty() || !serves(calls::client) || !host_.replica()->store().auth().is_enabled()) return {};
  const auth::Claims* claims = claims_of(token);
  return claims != nullptr ? std::string_view(claims->user) : std::string_view();
}

std::string Guard::viewer_secret() {
  const std::string& token_key = host_.replica()->store().auth().settings().token_key;
  WW_ASSERT(!token_key.empty());
  return token_key + " viewer";
}

std::optional<kv::Rights> Guard::viewer_rights(const Caller& caller) {
  if (!serves(calls::store)) return std::nullopt;
  const kv::Store& store = host_.replica()->store();
  if (caller.token.empty() || store.auth().settings().token_key.empty()) return std::nullopt;
  const auth::Claims* claims = viewer_tokens_.verify(caller.token, viewer_secret(), host_.unix_seconds());
  if (claims == nullptr) return std::nullopt;
  const kv::Rights rights = rights_of({.actor = {claims->user, claims->revision}});
  return rights.identity_refusal() ? std::nullopt : std::optional(rights);
}

void Guard::note_refusal(const Caller& caller, std::string_view call, const api::Status& refusal) {
  ++refusals_;
  const std::string user = name_of(caller);
  const std::string from = source_of(caller);
  const auto left_out = lines_.take(net::now(), refusal.message + " " + user + " " + from);
  if (!left_out) return;
  std::vector<base::LogField> fields{{"cause", refusal.message}, {"call", call}, {"user", user}, {"from", from}};
  if (*left_out != 0) fields.emplace_back("repeated", *left_out);
  sink_.info("auth", "refused a client", std::move(fields));
}

Audit::Audit(Guard& guard, const Caller& caller, std::string_view call, std::vector<base::LogField> fields)
    : sink_(guard.sink_), call_(call), fields_(std::move(fields)) {
  fields_.emplace_back("by", name_of(caller));
  fields_.emplace_back("from", source_of(caller));
  std::erase_if(fields_, [](const base::LogField& field) { return field.value.empty(); });
}

Audit::~Audit() {
  fields_.emplace_back("outcome", outcome_);
  sink_.info(base::audit_component, std::string(call_), std::move(fields_));
}

}  // namespace whitewater::service
