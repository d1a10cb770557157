#include "service/call/diversion.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "kv/check.hpp"
#include "net/event.hpp"

namespace whitewater::service {
namespace {

using Kind = net::ConnectionOrder::Kind;
using Severity = DiversionFsm::Severity;

constexpr std::string_view list_method = "/etcdserverpb.KV/RangeStream";
constexpr std::string_view watch_method = "/etcdserverpb.Watch/Watch";
constexpr std::string_view keep_alive_method = "/etcdserverpb.Lease/LeaseKeepAlive";
constexpr base::Duration resume_time = base::seconds(1);
// For this long after a partition begins, this member accepts new LeaseKeepAlive streams although it has no leader.
// Refusing them is risky, because some clients stop renewing for good after the error "no leader". By default, a
// renewal on an already open stream waits equally long before it gets that error.
constexpr base::Duration renewal_time = base::seconds(7);

// The longest time for which a partitioned member delays a RangeStream call before refusing it. gRPC retries a refused
// stream just once, and that retry may reach another partitioned member. The two delays then add up to 7 s, which is
// how long etcd would let the request wait for a leader.
constexpr base::Duration list_wait_max = base::milliseconds(3500);

Severity severity_of(base::Symptom symptom) {
  if (symptom == base::Symptom::cut_off) return Severity::cut_off;
  return symptom == base::Symptom::disk_stalled ? Severity::stalled : Severity::late;
}

api::Status refuse_stream() { return to_be_repeated({api::GrpcCode::unavailable, "etcdserver: this member is sick"}); }

// Returns false for the requests that this member answers alone: serializable reads, and the Maintenance and health
// methods, which are about this particular member.
bool needs_cluster(const api::Method& method, const api::Request& request) {
  if (const auto* range = std::get_if<kv::RangeRequest>(&request)) return !range->serializable;
  if (const auto* txn = std::get_if<kv::TxnRequest>(&request)) return !kv::is_serializable(*txn);
  return !method.name.starts_with("/etcdserverpb.Maintenance/") && !method.name.starts_with("/grpc.");
}

// Returns a predicate that selects the callers whose streams may be closed. A caller must use one of the connections in
// `origins`, and its client library must reopen closed streams. With any other library, the application would lose the
// stream for good.
Diversion::IsChosen callers_at(std::set<const net::Origin*> origins) {
  return [origins = std::move(origins)](const Caller& caller) {
    return caller.repeats_calls && origins.contains(caller.origin.get());
  };
}

// Returns a predicate that selects the clients that `plan` moves to another member, either with their whole connection
// or with only their watches.
Diversion::IsChosen callers_in(const DiversionFsm::Plan& plan) {
  std::set<const net::Origin*> origins;
  for (const net::ConnectionOrder& order : plan.orders) origins.insert(order.origin.get());
  for (const DiversionFsm::Origin& origin : plan.moved_watches) origins.insert(origin.get());
  return callers_at(std::move(origins));
}

// `plan` lists the clients that this unhealthy member tells to reconnect. Returns a predicate that selects those whose
// LeaseKeepAlive streams should be closed too. Closing such a stream pauses the Go client's renewals for half a second,
// so it must be worth that cost:
// - A member with a stalled disk can still renew leases. It closes a stream only if the client has other endpoints.
// - A partitioned member cannot renew leases, so it closes the streams of all listed clients.
// - A slow member also closes them all, because it lists only clients with other endpoints or a hung connection.
Diversion::IsChosen renewers_in(const DiversionFsm::Plan& plan, Severity severity) {
  std::set<const net::Origin*> origins;
  for (const net::ConnectionOrder& order : plan.orders) {
    if (order.kind == Kind::stay_away || severity != Severity::stalled) origins.insert(order.origin.get());
  }
  return callers_at(std::move(origins));
}

bool is_empty(const DiversionFsm::Plan& plan) { return plan.orders.empty() && plan.moved_watches.empty(); }

}  // namespace

struct Diversion::HeldList {
  HeldList(std::list<HeldList*>& all, const Caller& of, net::Executor executor)
      : lists(all), place(all.insert(all.end(), this)), caller(of), released(std::move(executor)) {}
  ~HeldList() { lists.erase(place); }
  HeldList(const HeldList&) = delete;
  HeldList& operator=(const HeldList&) = delete;

  std::list<HeldList*>& lists;
  std::list<HeldList*>::iterator place;
  const Caller& caller;
  net::Event released;
  bool is_refused = false;
};

// Moving a client to another member takes two calls of look(). The first call sends any progress notifications that the
// client needs to resume its watches. The second call closes the client's streams and returns the order to send a
// GOAWAY. The GOAWAY keeps the client from reopening the streams on the same connection.
Diversion::Orders Diversion::look(base::Instant now, base::Symptom symptom, std::size_t healthy_peers) {
  const bool is_sick = symptom != base::Symptom::none;
  // An unhealthy member keeps clients away if they can use another member, by not answering their new connections. When
  // a peer fails, some of those clients may have no other member left. So this member must then answer them again.
  const bool has_lost_peer = healthy_peers < std::exchange(healthy_peers_, healthy_peers);
  Orders orders;
  orders.ends_waits = fsm_ && (!is_sick || has_lost_peer);
  if (fsm_ && (!is_sick || fsm_->severity() != severity_of(symptom))) {
    fsm_.reset();
    prepared_ = {};
    release_lists([](const Caller&) { return true; }, false);
  }
  if (!is_sick) return orders;
  if (!fsm_) {
    fsm_.emplace(now, severity_of(symptom));
    have_all_reconnected_ = false;
    if (is_cut_off()) renewals_resumable_until_ = now + renewal_time;
  }
  orders.closes_after_answers = fsm_->should_all_reconnect(now);
  if (fsm_->should_all_reconnect(now) && !std::exchange(have_all_reconnected_, true)) {
    orders.reconnect_all_except.emplace();
    for (const HeldList* list : lists_) orders.reconnect_all_except->push_back(list->caller.origin);
  }
  if (has_lost_peer) {
    fsm_->forget_departures();
    std::erase_if(prepared_.orders, [](const net::ConnectionOrder& order) { return order.kind == Kind::stay_away; });
  }
  if (!is_empty(prepared_)) end_streams(now);
  connections_ += prepared_.orders.size();
  orders.connections = std::move(prepared_.orders);
  const Visit note = [&](const Caller& caller) {
    if (caller.repeats_calls && caller.origin) fsm_->on_stream(caller.origin);
  };
  streams_.for_each_watch(note);
  if (is_cut_off()) streams_.for_each_keep_alive(note);
  if (symptom == base::Symptom::entries_lost) {
    streams_.for_each_keep_alive([&](const Caller& caller) {
      if (caller.repeats_calls && caller.origin) fsm_->on_renewals_at_risk(caller.origin);
    });
  }
  prepare(fsm_->look(now), orders.connections);
  return orders;
}

// Adds the HTTP/2 PINGs of `plan` to `orders`, so that they are sent now. The rest of `plan` is saved in `prepared_`
// for the next look(), 100 ms later.
//
// If `orders` has several entries for one connection, only the last takes effect. The PINGs are inserted at the front
// so that they cannot override a GOAWAY.
void Diversion::prepare(DiversionFsm::Plan plan, std::vector<net::ConnectionOrder>& orders) {
  const auto pings = std::ranges::partition(plan.orders, [](const auto& order) { return order.kind != Kind::ping; });
  orders.insert(orders.begin(), pings.begin(), pings.end());
  plan.orders.erase(pings.begin(), pings.end());
  prepared_ = std::move(plan);
  if (!is_empty(prepared_)) streams_.prepare_watches(callers_in(prepared_));
}

void Diversion::end_streams(base::Instant now) {
  const IsChosen is_chosen = callers_in(prepared_);
  release_lists(is_chosen, true);
  streams_.end_keep_alives(renewers_in(prepared_, fsm_->severity()), refuse_stream());
  const std::size_t requiring_leader = streams_.end_watches(is_chosen, refuse_stream());
  if (requiring_leader == 0 || now - fsm_->began() >= leader_timeout_) return;
  resumable_ = (now < resumable_until_ ? resumable_ : 0) + requiring_leader;
  resumable_until_ = now + resume_time;
}

void Diversion::release_lists(const IsChosen& is_chosen, bool is_refused) {
  for (HeldList* list : lists_) {
    if (!is_chosen(list->caller)) continue;
    list->is_refused = is_refused;
    list->released.notify();
  }
}

bool Diversion::holds(const api::Method& method, const CallContext& context) const {
  return is_cut_off() && method.name == list_method && context.caller.origin && context.caller.repeats_calls;
}

net::Awaitable<std::optional<api::Status>> Diversion::hold(const CallContext* context) {
  HeldList list(lists_, context->caller, co_await net::asio::this_coro::executor);
  const base::Duration wait = std::min(list_wait_max, context->timeout.value_or(2 * list_wait_max) / 4 * 3);
  if (!fsm_) co_return std::nullopt;
  fsm_->on_list(context->caller.origin, net::now() + wait);
  co_await list.released.wait();
  if (!list.is_refused) co_return std::nullopt;
  ++calls_;
  co_return not_begun();
}

std::optional<api::Status> Diversion::refusal_of(const api::Method& method, const api::Request& request,
                                                 const CallContext& context) {
  if (!fsm_ || !context.caller.origin || !needs_cluster(method, request)) return std::nullopt;
  const DiversionFsm::Call call{context.caller.repeats_calls, (method.index << 32U) | context.request_crc,
                                context.timeout};
  if (!fsm_->refuses(context.caller.origin, call)) return std::nullopt;
  ++calls_;
  return not_begun();
}

std::optional<api::Status> Diversion::refusal_of_stream(const api::Method& method, const CallContext& context) {
  if (!fsm_ || !context.caller.origin || !context.caller.repeats_calls) return std::nullopt;
  const bool is_refused = method.name == watch_method ? fsm_->refuses_watch(net::now(), context.caller.origin)
                                                      : method.name == keep_alive_method && is_cut_off();
  if (!is_refused) return std::nullopt;
  ++calls_;
  return refuse_stream();
}

void Diversion::on_resumed(const api::Method& method) {
  if (method.name == watch_method) --resumable_;
}

bool Diversion::may_be_resumed(const api::Method& method, const CallContext& context) const {
  if (!context.requires_leader || !context.caller.repeats_calls) return false;
  if (method.name == keep_alive_method) return net::now() < renewals_resumable_until_;
  return resumable_ > 0 && method.name == watch_method && net::now() < resumable_until_;
}

}  // namespace whitewater::service
