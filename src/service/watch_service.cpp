#include "service/watch_service.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "net/event.hpp"
#include "net/refusals.hpp"
#include "net/task_group.hpp"
#include "net/watchdog.hpp"
#include "service/damage.hpp"
#include "service/guard.hpp"
#include "watch/client_watches.hpp"

namespace whitewater::service {
namespace {

// etcd's largest message is that much larger than its largest request, and so are fragments.
constexpr std::size_t message_overhead_bytes = 512UL << 10;
// Responses that wait for the client before its next request is read.
constexpr std::size_t waiting_responses_max = 128;
constexpr int requests_per_turn = 32;
constexpr base::Duration leader_look_interval = base::milliseconds(500);
// A stream's own state and coroutines. It includes the first watch, so that a stream that is admitted is of use.
constexpr std::size_t call_bytes = 5UL << 10;
constexpr std::size_t included_watch_bytes = 1UL << 10;
// The more calls wait for room, the less often each of them looks.
constexpr base::Duration room_look_interval = base::milliseconds(1);
constexpr base::Duration room_look_interval_per_call = base::microseconds(50);
constexpr base::Duration stall_look_interval = base::milliseconds(20);
constexpr std::size_t evictions_per_look = 32;
// A client that takes a byte now and then does not keep others waiting for longer.
constexpr base::Duration slow_write_limit = base::seconds(10);
// New changes never wait for room, and stalled clients may hold on to them. Beyond the bound and the largest event with
// its previous value, these clients get less patience.
constexpr std::size_t overdraft_bytes_min = 8UL << 20;
constexpr base::Duration overdraft_stall_limit = base::milliseconds(200);

class Tally {
 public:
  Tally(std::size_t& count, std::size_t by) : count_(count), by_(by) { count_ += by_; }
  ~Tally() { count_ -= by_; }
  Tally(const Tally&) = delete;
  Tally& operator=(const Tally&) = delete;

 private:
  std::size_t& count_;
  std::size_t by_;
};

bool may_watch(const api::WatchCreateRequest& request, const kv::Rights& rights) {
  return rights.allows_keys(kv::Access::read, request.key, request.range_end);
}

// As Go prints a gRPC error: etcd's clients compare this text.
std::string cancel_reason(const api::Status& refusal) {
  return "rpc error: code = " + std::string(describe(refusal.code)) + " desc = " + refusal.message;
}

// A refused watch is a response, and its stream goes on.
void count_refused_watch(const api::WatchResponse& response) {
  const bool lacks_room = response.cancel_reason == api::error_row(api::Error::too_many_requests).message;
  ++net::count_of(lacks_room ? net::RefusalKind::watch_overload : net::RefusalKind::watch_other);
}

}  // namespace

struct WatchService::Call : Hook {
  Call(net::Executor executor, WatchService& service, Stream& client, Caller& of)
      : stream(client),
        caller(of),
        news(service.pacer_, of.flow),
        taken(executor),
        memory(service.options_.clients, of.origin, net::ClientShare::Use::watches),
        watches(*service.hub_,
                {.fragment_bytes = service.options_.max_request_bytes + message_overhead_bytes,
                 .whole_bytes = service.options_.whole_bytes_max,
                 .hold = [this](std::size_t bytes) { return hold(bytes); }},
                [this] { news.notify(); }),
        tasks(executor) {}

  bool hold(std::size_t watches_bytes) {
    return memory.try_hold(call_bytes + std::max(watches_bytes, included_watch_bytes));
  }
  void cut_off(std::string reason) {
    end = api::Status{api::GrpcCode::unavailable, std::move(reason)};
    tasks.cancel();
    stream.abort();
  }
  void end_for_damage() { end_for(to_be_repeated(refuse_for_damage())); }
  void end_for(api::Status refusal) {
    unlink();
    if (tasks.is_cancelled()) return;
    end = std::move(refusal);
    is_within_message |= is_writing;
    tasks.cancel();
  }

  Stream& stream;
  Caller& caller;
  kv::RecordId auth_version;  // by which the rights to all watches were checked last
  net::Pacer::Signal news;
  net::Event taken;  // the client has taken a response
  net::ClientShare::Part memory;
  bool requires_leader = false;
  bool is_writing = false;
  bool is_within_message = false;
  watch::ClientWatches watches;
  StreamEnd end;
  net::TaskGroup tasks;
};

// A response that its client has yet to take.
struct WatchService::Write : Hook {
  explicit Write(Call& of) : call(of) {}
  Call& call;
  base::Instant began = net::now();
};

WatchService::WatchService(net::Executor executor, WatchOptions options, Host& host)
    : executor_(executor),
      options_(options),
      host_(host),
      rng_(options.seed),
      events_(options.events, options.pool),
      hub_(std::make_unique<watch::Hub>(watch::HubOptions{
          .recent_bytes_max = options.recent_bytes_max, .seed = options.seed, .lent_bytes = &events_.held_bytes})),
      pacer_(executor) {}

WatchService::~WatchService() {
  WW_ASSERT(long_writes_ == 0);
  WW_ASSERT(calls_without_room_ == 0);
}

const watch::WatchCounts& WatchService::counts() const { return hub_->counts(); }
std::size_t WatchService::recent_bytes() const { return hub_->recent_bytes(); }

// Events that have borrowed from the pool give way to connections too.
void WatchService::keep_house() {
  const bool has_borrowed = events_bytes() > events_.guaranteed_bytes();
  const bool lacks_room = options_.clients != nullptr && options_.clients->is_exhausted();
  if (has_borrowed && (lacks_room || events_bytes() > events_bytes_max())) evict(net::stall_limit);
}

void WatchService::for_each_call(const std::function<void(const Caller&, std::size_t watches)>& visit) const {
  for (const Call& call : calls_) visit(call.caller, call.watches.count());
}

void WatchService::prepare_to_end(const std::function<bool(const Caller&)>& is_chosen) {
  if (maybe_give_up_store()) return;
  for (Call& call : calls_) {
    if (is_chosen(call.caller)) call.watches.prepare_to_resume(host_.replica()->store());
  }
}

std::size_t WatchService::end_calls(const std::function<bool(const Caller&)>& is_chosen, const api::Status& refusal) {
  std::size_t requiring_leader = 0;
  for (auto next = calls_.begin(); next != calls_.end();) {
    Call& call = *next++;
    if (!is_chosen(call.caller)) continue;
    requiring_leader += call.requires_leader ? 1 : 0;
    call.end_for(refusal);
  }
  return requiring_leader;
}

void WatchService::on_revision(kv::Revision revision) {
  if (maybe_give_up_store()) return;
  hub_->on_revision(revision);
  if (hub_->has_news() && !is_advance_posted_) advance();
}

bool WatchService::maybe_give_up_store() {
  const ReplicaAccess& replica = *host_.replica();
  // What a standby loads is no history until the load has ended.
  const bool is_loading = replica.store().standby().is_loading;
  if (!replica.is_store_damaged() && !is_loading && replica.store().current_revision() >= hub_->revision())
    return false;
  while (!calls_.empty())
    calls_.front().end_for(to_be_repeated(
        host_.guard().refusal_of(calls::store | status::Obstacle::standby_loading).value_or(refuse_for_damage())));
  hub_->forget_store();
  return true;
}

void WatchService::advance() {
  if (maybe_give_up_store()) return;
  hub_->advance(host_.replica()->store());
  const std::size_t overdraft_bytes = std::max(overdraft_bytes_min, 4 * options_.max_request_bytes);
  if (events_bytes() > overdraft_bytes && events_bytes() - overdraft_bytes > events_bytes_max())
    evict(overdraft_stall_limit);
  if (!hub_->has_news()) return;
  is_advance_posted_ = true;
  boost::asio::post(executor_, [this] {
    is_advance_posted_ = false;
    advance();
  });
}

// Calls that wait with a part hold pieces themselves. So one part at a time is always allowed, or none might ever finish.
watch::Room WatchService::room() const {
  const bool has_room = events_bytes() < events_.guaranteed_bytes() || events_bytes() < events_bytes_max();
  return {.for_piece = has_room, .for_part = has_room || long_writes_ == 0};
}

void WatchService::evict(base::Duration patience) {
  const base::Instant now = net::now();
  if (now - looked_for_stalls_at_ < stall_look_interval) return;
  looked_for_stalls_at_ = now;
  std::size_t evicted = 0;
  for (auto next = writes_.begin(); next != writes_.end() && evicted < evictions_per_look;) {
    Write& write = *next++;
    if (!write.call.watches.holds_events()) continue;
    if (write.call.stream.stalled_for() < patience && now - write.began < slow_write_limit) continue;
    write.unlink();
    ++evicted;
    if (options_.clients != nullptr) options_.clients->on_evicted(write.call.caller.origin.get(), now);
    write.call.cut_off("etcdserver: this stream takes its events too slowly; watch again");
  }
}

net::Awaitable<void> WatchService::wait_for_room() {
  evict(net::stall_limit);
  const Tally waiting(calls_without_room_, 1);
  co_await net::sleep_for(room_look_interval + room_look_interval_per_call * static_cast<int>(calls_without_room_));
}

net::Awaitable<StreamEnd> WatchService::watch(Stream* stream, CallContext* context) {
  if (auto refused = co_await host_.guard().admit_stream()) {
    co_return context->requires_leader ? std::move(*refused) : to_be_repeated(std::move(*refused));
  }
  if (context->requires_leader && !context->is_resumed && !host_.guard().expects_leader())
    co_return api::to_status(api::Error::no_leader);
  if (auto refused = host_.guard().refusal_of(calls::login)) co_return std::move(*refused);
  (void)maybe_give_up_store();  // of the calls before this one
  Call call(executor_, *this, *stream, context->caller);
  call.requires_leader = context->requires_leader;
  calls_.push_back(call);
  if (!call.hold(0)) co_return api::to_status(api::Error::too_many_requests);
  call.tasks.spawn(read_requests(&call));
  call.tasks.spawn(write_responses(&call));
  call.tasks.spawn(tell_progress(&call));
  if (context->requires_leader) call.tasks.spawn(watch_leader(&call));
  std::exception_ptr failure;
  try {
    co_await call.tasks.join();
  } catch (...) {
    failure = std::current_exception();
  }
  if (call.is_within_message) stream->abort();
  // This may wait after a cancellation too, because join() has reset it.
  while (call.watches.remove_some()) co_await boost::asio::post(net::use_awaitable);
  if (failure) std::rethrow_exception(failure);
  co_return call.end;
}

net::Awaitable<void> WatchService::read_requests(Call* call) {
  std::uint64_t count = 0;
  while (const auto request = co_await call->stream.read()) {
    const auto* wanted = std::get_if<api::WatchCreateRequest>(&*request);
    Guard::Refusal refusal;
    if (wanted != nullptr && !host_.guard().is_idle_for(call->caller)) {
      refusal = co_await host_.guard().admit(&call->caller, {"Watch", std::bind_front(may_watch, std::cref(*wanted))});
    }
    if (maybe_give_up_store() || !call->is_linked()) co_return;
    if (refusal) {
      call->watches.refuse(host_.replica()->store().current_revision(), cancel_reason(*refusal));
      call->news.notify();
    } else {
      call->watches.on_request(host_.replica()->store(), *request);
    }
    while (call->watches.waiting_count() > waiting_responses_max) co_await call->taken.wait();
    if (++count % requests_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
  }
}

bool WatchService::has_lost_rights(Call& call) {
  const kv::RecordId version = host_.replica()->store().auth().version();
  if (std::exchange(call.auth_version, version) == version) return false;
  const kv::Rights rights = host_.guard().rights_of(call.caller);
  return !call.watches.all_of([&](const api::WatchCreateRequest& request) { return may_watch(request, rights); });
}

net::Awaitable<void> WatchService::write_responses(Call* call) {
  while (true) {
    co_await call->news.wait();
    if (maybe_give_up_store() || !call->is_linked()) co_return;
    if (has_lost_rights(*call)) {
      // On this code clients log in again and resume their watches, each of which is then judged for itself.
      call->end =
          api::Status{api::GrpcCode::unavailable, "etcdserver: the rights of this stream have changed; watch again"};
      co_return call->tasks.cancel();
    }
    std::optional<watch::Outgoing> outgoing;
    try {
      outgoing = call->watches.take(host_.replica()->store(), room());
    } catch (const kv::StoreDamage&) {
      co_return call->end_for_damage();
    }
    if (outgoing) {
      co_await write(call, std::move(*outgoing));
    } else if (watch::ColdRecords cold = call->watches.take_cold_records(); !cold.ids.empty()) {
      co_await previous_reader_.load(host_.replica()->store().pin(cold.revision), std::move(cold.ids));
    } else if (call->watches.is_broken()) {
      co_return call->cut_off("etcdserver: a compaction has removed the rest of a response; watch again");
    } else if (call->watches.lacks_room()) {
      co_await wait_for_room();
    }
    if (call->taken.has_waiter()) call->taken.notify();
    if (call->watches.has_work()) call->news.notify();
  }
}

net::Awaitable<void> WatchService::write(Call* call, watch::Outgoing outgoing) {
  Reply<api::WatchResponse> reply{make_header(host_), std::move(outgoing.response), outgoing.is_followed};
  reply.header.revision = outgoing.header_revision;
  if (reply.response.is_created && reply.response.is_canceled) count_refused_watch(reply.response);
  const bool is_continued = reply.response.later_bytes > 0;
  {
    Write write(*call);
    writes_.push_back(write);
    const Tally is_long(long_writes_, outgoing.has_taken_room ? 1 : 0);
    call->is_within_message |= is_continued;
    call->is_writing = true;
    co_await call->stream.write(std::move(reply));
    call->is_writing = false;
    call->is_within_message = is_continued;
  }
  call->watches.on_written();
  // The room that this write has freed goes to those who wait for it.
  if (outgoing.has_taken_room && calls_without_room_ > 0) co_await net::sleep_for(room_look_interval);
}

net::Awaitable<void> WatchService::tell_progress(Call* call) {
  while (true) {
    const auto interval = static_cast<std::uint64_t>(options_.progress_interval.count());
    co_await net::sleep_for(base::Duration(rng_.in_range(interval, interval + interval / 10)));
    call->watches.on_progress_time();
  }
}

net::Awaitable<void> WatchService::watch_leader(Call* call) {
  base::Instant last_seen = net::now();
  while (net::now() - last_seen < options_.leader_timeout) {
    co_await net::sleep_aligned(leader_look_interval);
    if (host_.guard().expects_leader()) last_seen = net::now();
  }
  call->end = api::to_status(api::Error::no_leader);
  call->tasks.cancel();
}

}  // namespace whitewater::service
