#include "service/watch_service.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "net/event.hpp"
#include "net/task_group.hpp"
#include "service/guard.hpp"
#include "watch/client_watches.hpp"

namespace whitewater::service {
namespace {

// etcd's largest message is that much larger than its largest request, and so are fragments.
constexpr std::size_t message_overhead_bytes = 512UL << 10;
// Responses that wait for the client before its next request is read.
constexpr std::size_t waiting_responses_max = 128;
// A codec that has room takes a response without a break, and other work has to go on.
constexpr int responses_per_turn = 64;
constexpr base::Duration memory_look_interval = base::milliseconds(100);
constexpr base::Duration leader_look_interval = base::milliseconds(500);

// The changes themselves are shared by all watches.
std::size_t previous_bytes(const api::WatchResponse& response) {
  std::size_t bytes = 0;
  for (const auto& previous : response.previous) bytes += previous ? size_bytes(*previous) : 0;
  return bytes;
}

bool may_watch(const api::WatchCreateRequest& request, const kv::Rights& rights) {
  return rights.allows_keys(kv::Access::read, request.key, request.range_end);
}

// As Go prints a gRPC error: etcd's clients compare this text.
std::string cancel_reason(const api::Status& refusal) {
  return "rpc error: code = " + std::string(describe(refusal.code)) + " desc = " + refusal.message;
}

}  // namespace

struct WatchService::Call {
  Call(net::Executor executor, WatchService& service, Stream& client, Caller& of)
      : stream(client),
        caller(of),
        news(executor),
        taken(executor),
        memory(service.answers_),
        watches(*service.hub_,
                {.fragment_bytes = service.options_.max_request_bytes + message_overhead_bytes,
                 .whole_bytes = service.options_.whole_bytes_max,
                 .hold = [this, &service](std::size_t bytes) { return hold(service.answers_, bytes); }},
                [this] { news.notify(); }),
        tasks(executor) {}

  bool hold(const net::MemoryShare& answers, std::size_t bytes) {
    if (bytes > held_bytes && answers.is_full()) return false;
    memory.hold(bytes);
    held_bytes = bytes;
    return true;
  }

  Stream& stream;
  Caller& caller;
  kv::RecordId auth_version;  // by which the rights to all watches were checked last
  net::Event news;
  net::Event taken;  // the client has taken a response
  net::MemoryShare::Part memory;
  std::size_t held_bytes = 0;  // by the watches
  watch::ClientWatches watches;
  StreamEnd end;
  net::TaskGroup tasks;
};

WatchService::WatchService(net::Executor executor, WatchOptions options, Host& host, net::MemoryShare& answers)
    : executor_(executor),
      options_(options),
      host_(host),
      answers_(answers),
      rng_(options.seed),
      hub_(std::make_unique<watch::Hub>(
          watch::HubOptions{.recent_bytes_max = options.recent_bytes_max, .seed = options.seed})) {}

WatchService::~WatchService() = default;

const watch::WatchCounts& WatchService::counts() const { return hub_->counts(); }

void WatchService::on_revision(kv::Revision revision) {
  hub_->on_revision(revision);
  if (hub_->has_news() && !is_advance_posted_) advance();
}

void WatchService::advance() {
  hub_->advance(host_.replica()->store());
  if (!hub_->has_news()) return;
  is_advance_posted_ = true;
  boost::asio::post(executor_, [this] {
    is_advance_posted_ = false;
    advance();
  });
}

bool WatchService::has_leader() { return !host_.replica()->node().leader().is_zero(); }

net::Awaitable<StreamEnd> WatchService::watch(Stream* stream, CallContext* context) {
  if (host_.replica() == nullptr) co_return refuse_without_replica(host_);
  if (context->requires_leader && !has_leader()) co_return api::to_status(api::Error::no_leader);
  if (host_.guard().waits_for_auth()) co_return refuse_before_auth();
  Call call(executor_, *this, *stream, context->caller);
  call.tasks.spawn(read_requests(&call));
  call.tasks.spawn(write_responses(&call));
  call.tasks.spawn(tell_progress(&call));
  if (context->requires_leader) call.tasks.spawn(watch_leader(&call));
  co_await call.tasks.join();
  co_return call.end;
}

net::Awaitable<void> WatchService::read_requests(Call* call) {
  while (const auto request = co_await call->stream.read()) {
    const auto* wanted = std::get_if<api::WatchCreateRequest>(&*request);
    Guard::Refusal refusal;
    if (wanted != nullptr && !host_.guard().is_idle_for(call->caller)) {
      refusal = co_await host_.guard().admit(&call->caller, {"Watch", std::bind_front(may_watch, std::cref(*wanted))});
    }
    if (refusal) {
      call->watches.refuse(host_.replica()->store().current_revision(), cancel_reason(*refusal));
      call->news.notify();
    } else {
      call->watches.on_request(host_.replica()->store(), *request);
    }
    while (call->watches.waiting_count() > waiting_responses_max) co_await call->taken.wait();
  }
}

bool WatchService::has_lost_rights(Call& call) {
  const kv::RecordId version = host_.replica()->store().auth().version();
  if (std::exchange(call.auth_version, version) == version) return false;
  const kv::Rights rights = host_.guard().rights_of(call.caller);
  return !call.watches.all_of([&](const api::WatchCreateRequest& request) { return may_watch(request, rights); });
}

net::Awaitable<void> WatchService::write_responses(Call* call) {
  for (int count = 1;; ++count) {
    // Clients that do not take what is on its way to them fill the memory; a revision to read on from takes none.
    while (answers_.is_full()) co_await net::sleep_for(memory_look_interval);
    if (has_lost_rights(*call)) {
      // On this code clients log in again and resume their watches, each of which is then judged for itself.
      call->end =
          api::Status{api::GrpcCode::unavailable, "etcdserver: the rights of this stream have changed; watch again"};
      co_return call->tasks.cancel();
    }
    if (auto outgoing = call->watches.take(host_.replica()->store())) {
      Reply<api::WatchResponse> reply{make_header(host_), std::move(outgoing->response)};
      reply.header.revision = outgoing->header_revision;
      net::MemoryShare::Part previous(answers_);
      previous.hold(previous_bytes(reply.response));
      co_await call->stream.write(std::move(reply));
      if (call->taken.has_waiter()) call->taken.notify();
      if (count % responses_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
    } else if (call->watches.has_work()) {
      co_await boost::asio::post(net::use_awaitable);
    } else {
      co_await call->news.wait();
    }
  }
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
    co_await net::sleep_for(leader_look_interval);
    if (has_leader()) last_seen = net::now();
  }
  call->end = api::to_status(api::Error::no_leader);
  call->tasks.cancel();
}

}  // namespace whitewater::service
