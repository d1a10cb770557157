#include "service/lease_service.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <deque>
#include <limits>
#include <utility>

#include "base/protobuf.hpp"
#include "kv/command_codec.hpp"
#include "kv/leases.hpp"
#include "net/task_group.hpp"
#include "service/guard.hpp"
#include "service/kv/pair_reader.hpp"

namespace whitewater::service {
namespace {

// Requests of one stream that wait for their answer.
constexpr std::size_t waiting_renewals_max = 4096;

template <class Response>
Answer<Response> reply(Host& host, Response response) {
  return Reply<Response>{make_header(host), std::move(response)};
}

template <class Response>
Answer<Response> reply(Host& host, const kv::LeaseResponse& applied, Response response) {
  return Reply<Response>{make_header(host, applied.header_revision), std::move(response)};
}

template <class Response>
Response lease_message(kv::LeaseId id, std::int64_t ttl_seconds) {
  Response response;
  response.set_id(id);
  response.set_ttl(ttl_seconds);
  return response;
}

bool fit_into(const kv::LeaseTable::Keys& keys, std::size_t bytes_max) {
  std::size_t bytes = keys.size() * sizeof(kv::KeyValue);  // as the answer to a range is counted
  return std::ranges::all_of(keys, [&](std::string_view key) { return (bytes += key.size()) <= bytes_max; });
}

}  // namespace

LeaseService::LeaseService(LeaseOptions options, Host& host)
    : ttl_seconds_min_(std::chrono::ceil<std::chrono::seconds>(options.election_timeout * 3 / 2).count()),
      answers_(options.answers),
      host_(host),
      rng_(options.seed),
      renewals_(host) {}

bool LeaseService::are_there_leases() { return host_.replica()->store().level() >= kv::level_leases; }

net::Awaitable<std::optional<api::Status>> LeaseService::wait_for_store() {
  if (auto refused = co_await host_.guard().wait_for_store()) co_return refused;
  co_return co_await catch_up_with_source(&host_);
}

net::Awaitable<LeaseService::Renewed> LeaseService::write(const kv::Command* command, CallContext* context) {
  if (auto forwarded = co_await forward_to_source(&host_, command, context->caller.flow)) {
    if (!*forwarded) co_return forwarded->error();
    co_return std::get<kv::LeaseResponse>(std::move(**forwarded));
  }
  WriteOutcome outcome = co_await host_.replica()->write(
      context->clock.received, kv::encode_command(*command, context->caller.actor), context->caller.flow);
  context->clock.logged = {outcome.times, outcome.applied};
  if (auto refused = refusal_in(outcome)) co_return std::move(*refused);
  co_return std::get<kv::LeaseResponse>(std::move(*outcome.response));
}

net::Awaitable<Answer<pb::LeaseGrantResponse>> LeaseService::grant(pb::LeaseGrantRequest request,
                                                                   CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("LeaseGrant", Reach::cluster))) {
    co_return std::move(*refused);
  }
  if (request.ttl() > kv::ttl_seconds_max) co_return api::to_status(api::Error::lease_ttl_too_large);
  if (auto refused = host_.guard().refusal_of(calls::write)) co_return std::move(*refused);
  if (auto withheld = are_there_leases() ? std::nullopt : host_.guard().refusal_of(calls::keys))
    co_return std::move(*withheld);
  if (host_.replica()->is_space_used_up()) co_return refuse_without_space(host_);
  if (auto refused = co_await host_.require(base::Feature::leases)) co_return std::move(*refused);
  const bool is_chosen_here = request.id() == 0;
  while (true) {
    while (request.id() == 0) request.set_id(static_cast<kv::LeaseId>(rng_.next() >> 1U));  // never negative
    const kv::Command command = kv::GrantLease{request.id(), std::max(request.ttl(), ttl_seconds_min_)};
    const Renewed granted = co_await write(&command, context);
    if (granted) {
      co_return reply(host_, *granted, lease_message<pb::LeaseGrantResponse>(request.id(), granted->ttl_seconds.at(0)));
    }
    if (!is_chosen_here || granted.error() != api::to_status(api::Error::lease_exists)) co_return granted.error();
    request.set_id(0);
  }
}

net::Awaitable<Answer<pb::LeaseRevokeResponse>> LeaseService::revoke(pb::LeaseRevokeRequest request,
                                                                     CallContext* context) {
  const kv::Command command = kv::RevokeLease{request.id(), 0};
  if (auto refused = co_await host_.guard().admit(&context->caller, may_write("LeaseRevoke", &command))) {
    co_return std::move(*refused);
  }
  if (auto refused = host_.guard().refusal_of(calls::write)) co_return std::move(*refused);
  if (!are_there_leases()) {
    if (auto refused = co_await wait_for_store()) co_return std::move(*refused);
    if (!are_there_leases()) co_return api::to_status(api::Error::lease_not_found);
  }
  const Renewed revoked = co_await write(&command, context);
  if (!revoked) co_return revoked.error();
  co_return reply(host_, *revoked, pb::LeaseRevokeResponse{});
}

net::Awaitable<LeaseService::Timed> LeaseService::time_of(kv::LeaseId id) {
  if (Standby* standby = host_.standby()) {
    if (auto told = co_await standby->lease_time(id)) co_return std::move(*told);
  }
  if (host_.replica()->store().leases().find(id) == nullptr) co_return kv::Lease();
  const auto left = co_await host_.remaining_seconds(id);
  if (!left && left.error() != base::Errc::not_found) co_return api::to_status(left.error());
  const kv::LeaseTable::Entry* entry = host_.replica()->store().leases().find(id);
  co_return left&& entry != nullptr ? kv::Lease{id, entry->lease.ttl_seconds, *left} : kv::Lease();
}

net::Awaitable<Answer<api::Encoded>> LeaseService::time_to_live(pb::LeaseTimeToLiveRequest request,
                                                                CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("LeaseTimeToLive", Reach::cluster))) {
    co_return std::move(*refused);
  }
  if (auto refused = co_await wait_for_store()) co_return std::move(*refused);
  const api::Encoded missing{lease_message<pb::LeaseTimeToLiveResponse>(request.id(), -1).SerializeAsString()};
  const Timed time = co_await time_of(request.id());
  if (!time) co_return time.error();
  if (time->ttl_seconds == 0) co_return reply(host_, missing);
  // An entry that is applied in part has changed the keys of its leases already.
  while (request.keys() && host_.replica()->store().is_applying()) co_await boost::asio::post(net::use_awaitable);
  const auto may_read = [&](const kv::Rights& rights) {
    return !request.keys() || rights.allows_lease(kv::Access::read, request.id());
  };
  if (auto refused = co_await host_.guard().admit(&context->caller, {"LeaseTimeToLive", may_read})) {
    co_return std::move(*refused);
  }
  const kv::LeaseTable::Entry* entry = host_.replica()->store().leases().find(request.id());
  // A standby learns of a lease without keys only with its next poll.
  if (entry == nullptr && host_.standby() == nullptr) co_return reply(host_, missing);
  const bool lists_keys = request.keys() && entry != nullptr;
  if (lists_keys && answers_ != nullptr && !fit_into(entry->keys, read_answer_bytes_max(*answers_))) {
    co_return api::Status{api::GrpcCode::resource_exhausted,
                          "etcdserver: the answer is too large; ask for this lease without its keys"};
  }
  auto times = lease_message<pb::LeaseTimeToLiveResponse>(request.id(), time->remaining_seconds);
  times.set_grantedttl(time->ttl_seconds);
  api::Encoded response{times.SerializeAsString()};
  if (!lists_keys) co_return reply(host_, std::move(response));
  for (const std::string_view key : entry->keys) {
    base::append_field(response.bytes, pb::LeaseTimeToLiveResponse::kKeysFieldNumber, key);
  }
  co_return reply(host_, std::move(response));
}

net::Awaitable<Answer<pb::LeaseLeasesResponse>> LeaseService::leases(pb::LeaseLeasesRequest /*request*/,
                                                                     CallContext* context) {
  if (auto refused = co_await wait_for_store()) co_return std::move(*refused);
  const auto may_read = [&](const kv::Rights& rights) {
    return std::ranges::all_of(host_.replica()->store().leases().all(),
                               [&](const auto& lease) { return rights.allows_lease(kv::Access::read, lease.first); });
  };
  if (auto refused = co_await host_.guard().admit(&context->caller, {"LeaseLeases", may_read, false})) {
    co_return std::move(*refused);
  }
  Standby* standby = host_.standby();
  const auto of_source = standby != nullptr ? co_await standby->leases() : std::nullopt;
  if (of_source && !*of_source) co_return of_source->error();
  pb::LeaseLeasesResponse response;
  for (const kv::LeaseId id : of_source ? **of_source : host_.replica()->leases_by_expiry())
    response.add_leases()->set_id(id);
  co_return reply(host_, std::move(response));
}

// A client sends the renewals of all its leases over one stream, and does not wait for each answer. So they are read
// while others are in the log.
struct LeaseService::Renewing {
  Renewing(std::set<Renewing*>& all, KeepAliveStream& from, const Caller& of, net::Executor executor)
      : streams(all), stream(from), caller(of), tasks(executor), has_arrived(executor), has_room(executor) {
    streams.insert(this);
  }
  ~Renewing() { streams.erase(this); }
  Renewing(const Renewing&) = delete;
  Renewing& operator=(const Renewing&) = delete;

  std::set<Renewing*>& streams;
  KeepAliveStream& stream;
  const Caller& caller;
  net::TaskGroup tasks;
  std::deque<kv::LeaseId> waiting;
  net::Event has_arrived;
  net::Event has_room;
  bool is_read = false;  // up to the end
  std::optional<api::Status> refusal;
};

net::Awaitable<StreamEnd> LeaseService::keep_alive(KeepAliveStream* stream, CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("LeaseKeepAlive", Reach::cluster))) {
    co_return std::move(*refused);
  }
  Renewing renewing(streams_, *stream, context->caller, co_await boost::asio::this_coro::executor);
  renewing.tasks.spawn(read_renewals(&renewing));
  renewing.tasks.spawn(answer_renewals(&renewing, &context->caller));
  co_await renewing.tasks.join();
  if (renewing.refusal) co_return std::move(*renewing.refusal);
  // The codec has ended the call, as it does for a message that it cannot read.
  if (!renewing.is_read) net::throw_cancelled();
  co_return StreamEnd();
}

void LeaseService::for_each_keep_alive(const std::function<void(const Caller&)>& visit) const {
  for (const Renewing* renewing : streams_) {
    if (!renewing->tasks.is_cancelled()) visit(renewing->caller);
  }
}

void LeaseService::end_keep_alives(const std::function<bool(const Caller&)>& is_chosen, const api::Status& refusal) {
  for (Renewing* renewing : streams_) {
    if (renewing->tasks.is_cancelled() || !is_chosen(renewing->caller)) continue;
    renewing->refusal = refusal;
    renewing->tasks.cancel();
  }
}

net::Awaitable<void> LeaseService::read_renewals(Renewing* renewing) {
  struct End {
    Renewing& of;
    ~End() {
      if (!of.is_read) of.tasks.cancel();
      of.has_arrived.notify();
    }
  } const end{*renewing};
  while (const auto request = co_await renewing->stream.read()) {
    while (renewing->waiting.size() >= waiting_renewals_max) co_await renewing->has_room.wait();
    renewing->waiting.push_back(request->id());
    renewing->has_arrived.notify();
  }
  renewing->is_read = true;
}

net::Awaitable<void> LeaseService::answer_renewals(Renewing* renewing, Caller* caller) {
  while (!renewing->is_read || !renewing->waiting.empty()) {
    if (renewing->waiting.empty()) {
      co_await renewing->has_arrived.wait();
      continue;
    }
    const std::vector<kv::LeaseId> ids(renewing->waiting.begin(), renewing->waiting.end());
    renewing->waiting.clear();
    renewing->has_room.notify();
    const auto renewed = co_await renew(ids, caller);
    if (!renewed) {
      renewing->refusal = renewed.error();
      renewing->tasks.cancel();
      co_return;
    }
    for (std::size_t i = 0; i < ids.size(); ++i) {
      co_await renewing->stream.write({make_header(host_, renewed->header_revision),
                                       lease_message<pb::LeaseKeepAliveResponse>(ids[i], renewed->ttl_seconds[i]),
                                       i + 1 < ids.size()});
    }
  }
}

// Leases that this member does not know may be new. The log is not asked for those that do not exist. A member that is late leaves that
// question to the leader, unless there are users: it could not judge the keys of such a lease.
net::Awaitable<LeaseService::Renewed> LeaseService::renew(std::vector<kv::LeaseId> ids, Caller* caller) {
  const auto is_known = [&](kv::LeaseId id) { return host_.replica()->store().leases().find(id) != nullptr; };
  const bool asks_for_unknown =
      renewals_.is_late() && are_there_leases() && !host_.replica()->store().auth().is_enabled();
  if (!asks_for_unknown && !std::ranges::all_of(ids, is_known)) {
    if (auto refused = co_await wait_for_store()) co_return std::move(*refused);
  }
  const auto may_renew = [&](const kv::Rights& rights) {
    return std::ranges::all_of(ids, [&](kv::LeaseId id) { return rights.allows_lease(kv::Access::write, id); });
  };
  if (auto refused = co_await host_.guard().admit(caller, {"LeaseKeepAlive", may_renew})) co_return std::move(*refused);
  if (host_.standby() != nullptr) {
    const kv::Command command = kv::RenewLeases{ids};
    if (auto forwarded = co_await forward_to_source(&host_, &command, {})) {
      if (!*forwarded) co_return forwarded->error();
      co_return std::get<kv::LeaseResponse>(std::move(**forwarded));
    }
  }
  if (!asks_for_unknown && std::ranges::none_of(ids, is_known)) {
    co_return kv::LeaseResponse{host_.replica()->store().current_revision(), std::vector<std::int64_t>(ids.size())};
  }
  auto renewed = co_await renewals_.renew(std::move(ids));
  if (!renewed) co_return api::to_status(renewed.error());
  co_return std::move(*renewed);
}

}  // namespace whitewater::service
