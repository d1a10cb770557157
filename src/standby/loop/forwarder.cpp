#include "standby/loop/forwarder.hpp"

#include <boost/scope/scope_exit.hpp>

#include "api/message_size.hpp"
#include "kv/leases.hpp"
#include "kv/standby_steps.hpp"
#include "standby/source/polls.hpp"
#include "standby/source/requests.hpp"

namespace whitewater::standby {
namespace {

constexpr base::Duration measure_interval = base::milliseconds(250);
constexpr base::Duration forget_interval = base::seconds(10);
constexpr base::Duration repeat_pause = base::milliseconds(50);
constexpr std::size_t forwarding_max = 8192;

// Estimates the memory that forwarding `command` takes in addition to the client's own request. It counts the protobuf
// message, its serialized bytes, the gRPC call's copy of them, and the coroutine frames.
std::size_t memory_to_forward(const kv::Command& command) {
  constexpr std::size_t call_bytes = 4096;
  return call_bytes + 3 * std::visit(
                              [](const auto& one) -> std::size_t {
                                if constexpr (requires { api::message_size_bytes(one); })
                                  return api::message_size_bytes(one);
                                return 0;
                              },
                              command);
}

// Returns the status for a client whose forwarded request has failed at the standby's source cluster. An auth error
// from the source is replaced, because it concerns the standby's own credentials. The client would take it for a
// problem with its login.
api::Status status_for_client(const Failure& failure) {
  const api::GrpcCode code = failure.status.code;
  const bool is_of_login = code == api::GrpcCode::unauthenticated || code == api::GrpcCode::permission_denied ||
                           says(failure.status, api::Error::user_name_empty) ||
                           says(failure.status, api::Error::old_auth_revision);
  if (code != api::GrpcCode::ok && !is_of_login) return failure.status;
  return {api::GrpcCode::failed_precondition,
          "etcdserver: this standby cannot use its source; see `whitewater standby status`"};
}

}  // namespace

Forwarder::Forwarder(const MemberContext& context)
    : context_(context), link_(context.link), is_question_wanted_(context.link.tasks.executor()) {}

net::Awaitable<void> Forwarder::measure() {
  for (base::Instant forget_at = net::now();;) {
    meter_.on_asked(net::now());
    const auto revision = co_await ask_revision(&link_);
    link_problem_ = revision ? "" : revision.error().text;
    needs_login_ = revision ? link_.has_token() : needs_login_ || revision.error().wants_login;
    if (lacks_users() && state().was_whole) link_.ask_for_login();
    if (revision) {
      meter_.on_answer(net::now(), *revision);
      on_store_changed(false);
    } else {
      co_await net::sleep_for(revision.error().kind > Failure::Kind::unknown ? Patience::shortest : repeat_pause);
    }
    if (net::now() >= forget_at) {
      forwarded_.forget_ended_leases(net::now(), context_.store());
      forget_at = net::now() + forget_interval;
    }
    if (revision || for_question_.is_empty()) co_await is_question_wanted_.wait_for(measure_interval);
  }
}

void Forwarder::on_store_changed(bool is_state_new) {
  meter_.on_applied(net::now(), context_.store());
  for_question_.wake_upto(is_state_new ? Waiters::any_change : static_cast<std::int64_t>(meter_.reached_question()));
  for_revision_.wake_upto(is_state_new ? Waiters::any_change : context_.store().current_revision());
}

api::Status Forwarder::refusal(ClientCall call) const {
  if (!is_restored()) return refusal_of(state(), call);
  return {api::GrpcCode::failed_precondition,
          "etcdserver: this cluster was restored, and its source may take writes too; see `whitewater standby status`"};
}

Forwarder::Refusal Forwarder::withholds_keys() const {
  if (!state().was_whole || state().is_loading) return refusal(ClientCall::read);
  if (!lacks_users()) return std::nullopt;
  return api::Status{
      api::GrpcCode::failed_precondition,
      "etcdserver: the source asks for a login, and this standby lacks its users; see `whitewater standby status`"};
}

// Returns true if this cluster cannot keep its copy of the source cluster's data up to date. It returns false while the
// very first snapshot of the source is still being loaded, because the status reports that as loading instead.
bool Forwarder::is_stale() const {
  if (is_restored()) return true;
  if (!state().was_whole) return false;
  return state().phase == kv::StandbyPhase::diverged || has_source_alarm_ || lacks_users() ||
         meter_.is_stale(net::now());
}

// Waits until the standby's store is consistent, or until the request timeout. The store is inconsistent while a
// snapshot or a large revision is only partly applied. During the standby's very first snapshot, the function returns
// at once.
net::Awaitable<void> Forwarder::wait_for_keys() {
  const base::Instant deadline = net::now() + context_.request_timeout;
  while (state().was_whole && state().is_loading && net::now() < deadline) {
    co_await for_revision_.wait(Waiters::any_change, deadline);
  }
}

net::Awaitable<Forwarder::Refusal> Forwarder::catch_up() {
  const base::Instant deadline = net::now() + context_.request_timeout;
  const std::uint64_t question = meter_.next_question();
  is_question_wanted_.notify();
  while (true) {
    const Route route = route_of(state(), ClientCall::read);
    if (route == Route::own_cluster) co_return std::nullopt;
    if (meter_.reached_question() >= question) co_return lacks_users() ? withholds_keys() : std::nullopt;
    if (route == Route::refused || net::now() >= deadline) co_return refusal(ClientCall::read);
    co_await for_question_.wait(static_cast<std::int64_t>(question), deadline);
  }
}

net::Awaitable<Forwarder::FromSource<kv::CommandResponse>> Forwarder::forward(const kv::Command* command,
                                                                              base::Flow flow) {
  const ClientCall call = std::holds_alternative<kv::RenewLeases>(*command) ? ClientCall::renewal : ClientCall::write;
  if (call == ClientCall::write && forwarding_count_ >= forwarding_max)
    co_return api::to_status(api::Error::too_many_requests);
  const base::Instant give_up = net::now() + context_.request_timeout;
  // Forwarding a write makes copies of it in memory. Waiting for room in the request memory budget could deadlock,
  // because the waiting writes themselves may fill that budget. So the copies have their own limit, which is half of
  // the budget's size. They are also charged to the budget, so that the member accepts fewer new requests.
  const std::size_t bytes = call == ClientCall::write ? memory_to_forward(*command) : 0;
  while (bytes > 0 && forwarding_bytes_ > 0 && forwarding_bytes_ + bytes > context_.bodies.bytes_max() / 2) {
    if (net::now() >= give_up) co_return api::to_status(api::Error::too_many_requests);
    co_await for_memory_.wait(Waiters::any_change, give_up);
  }
  net::MemoryShare::Part memory(context_.bodies);
  memory.hold(bytes);
  ++forwarding_count_;
  forwarding_bytes_ += bytes;
  const boost::scope::scope_exit ended([&] {
    --forwarding_count_;
    forwarding_bytes_ -= bytes;
    if (forwarding_bytes_ <= context_.bodies.bytes_max() / 4) for_memory_.wake_all();
  });
  while (net::now() < give_up) {
    const auto barrier = co_await context_.replica.read_barrier(flow);
    if (!barrier) co_return api::to_status(barrier.error());
    const Route route = route_of(state(), call);
    if (route == Route::own_cluster) co_return std::nullopt;
    if (route == Route::refused) break;
    if (route == Route::wait) {
      co_await for_revision_.wait(Waiters::any_change, give_up);
      continue;
    }
    // Before forwarding a compaction to the source cluster, wait until the standby has replicated the source's current
    // revision. Otherwise the source could discard revisions that the standby still needs.
    if (std::holds_alternative<kv::CompactionRequest>(*command)) {
      if (auto refused = co_await catch_up()) co_return std::move(*refused);
      if (route_of(state(), call) != Route::source) continue;
    }
    const base::Instant deadline = net::now() + context_.request_timeout;
    auto answer = co_await write_at_source(&link_, command, deadline);
    if (answer) co_return co_await finish(command, std::move(*answer), deadline);
    if (!is_worth_repeating(answer.error())) co_return status_for_client(answer.error());
    if (route_of(state(), call) == Route::source)
      co_await for_revision_.wait(Waiters::any_change, net::now() + repeat_pause);
  }
  co_return refusal(call);
}

net::Awaitable<Forwarder::Written> Forwarder::finish(const kv::Command* command, kv::CommandResponse response,
                                                     base::Instant deadline) {
  if (const auto* renew = std::get_if<kv::RenewLeases>(command)) {
    auto& renewed = std::get<kv::LeaseResponse>(response);
    for (std::size_t i = 0; i < renew->ids.size(); ++i) {
      if (renewed.ttl_seconds[i] > 0) forwarded_.on_renewal(net::now(), renew->ids[i]);
    }
    renewed.header_revision = context_.store().current_revision();
    co_return response;
  }
  const kv::Revision revision = revision_of(response);
  const auto* grant = std::get_if<kv::GrantLease>(command);
  if (grant != nullptr) forwarded_.on_renewal(net::now(), grant->id);
  if (has_changed_keys(response)) forwarded_.on_write(net::now(), revision);
  while (arrival_of(context_.store(), revision) == Arrival::pending && net::now() < deadline) {
    co_await for_revision_.wait(state().is_loading ? Waiters::any_change : revision, deadline);
  }
  if (arrival_of(context_.store(), revision) != Arrival::applied) co_return api::to_status(api::Error::timed_out);
  co_await copy_effect(command, &response);
  const bool is_lease_lost =
      grant != nullptr && !state().is_standby() && context_.store().leases().find(grant->id) == nullptr;
  if (is_lease_lost) co_return api::to_status(api::Error::timed_out);
  co_return response;
}

// Applies a forwarded lease grant, lease revocation or compaction to the standby's own store. The watch that replicates
// the source cluster does not show these changes. A failure is ignored, because the standby's leader also picks them up
// when it polls the source, periodically and before a promotion.
net::Awaitable<void> Forwarder::copy_effect(const kv::Command* command, const kv::CommandResponse* response) {
  kv::MirrorTables leases{kv::MirrorTables::Cause::client};
  std::optional<kv::StandbyStep> step;
  if (const auto* grant = std::get_if<kv::GrantLease>(command)) {
    const std::int64_t ttl_seconds = std::get<kv::LeaseResponse>(*response).ttl_seconds.at(0);
    leases.set = {kv::encode_record(kv::Lease{.id = grant->id, .ttl_seconds = ttl_seconds})};
    step = std::move(leases);
  } else if (const auto* revoke = std::get_if<kv::RevokeLease>(command)) {
    leases.removed = {kv::encode_record(kv::lease_without_ttl(revoke->id))};
    step = std::move(leases);
  } else if (const auto* compaction = std::get_if<kv::CompactionRequest>(command)) {
    step = kv::MirrorCompaction{compaction->revision};
  }
  if (step) (void)co_await context_.replica.write(net::now(), kv::encode_step(*step));
}

template <class T, class Ask>
net::Awaitable<Forwarder::FromSource<T>> Forwarder::read(Ask ask) {
  for (const base::Instant give_up = net::now() + context_.request_timeout; net::now() < give_up;) {
    const Route route = route_of(state(), ClientCall::read);
    if (route == Route::own_cluster) co_return std::nullopt;
    if (route == Route::refused) break;
    Answer<T> answer = co_await ask();
    if (answer) co_return std::move(*answer);
    if (answer.error().kind > Failure::Kind::unknown) co_return status_for_client(answer.error());
    co_await net::sleep_for(repeat_pause);
  }
  co_return refusal(ClientCall::read);
}

net::Awaitable<Forwarder::FromSource<kv::Lease>> Forwarder::lease_time(kv::LeaseId id) {
  const auto times = co_await read<std::vector<LeaseTime>>([&] { return ask_lease_times(&link_, {id}); });
  if (!times) co_return std::nullopt;
  if (!*times) co_return times->error();
  const LeaseTime& time = (*times)->front();
  co_return kv::Lease{id, time.ttl_seconds, std::max<std::int64_t>(time.remaining_seconds, 0)};
}

net::Awaitable<Forwarder::FromSource<std::vector<kv::LeaseId>>> Forwarder::leases() {
  return read<std::vector<kv::LeaseId>>([this] { return list_leases(&link_); });
}

}  // namespace whitewater::standby
