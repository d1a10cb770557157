#include "service/remote/boundary.hpp"

#include <utility>

#include "service/call/coroutine_call.hpp"
#include "service/remote/calls.hpp"
#include "service/remote/streams.hpp"

namespace whitewater::service {
namespace {

// A network thread sends the replica's thread a message for each call that a client abandons or that is refused. These
// messages pile up if the replica's thread stalls, so new calls are refused once this many are queued. The memory
// budget for requests cannot serve as the limit, because it counts only request bodies, which may be empty.
constexpr std::uint64_t unattended_max = 8192;

api::Status refuse_crossing() { return api::to_status(api::Error::too_many_requests); }

template <class Result>
net::Awaitable<Result> at_once(Result result) {
  co_return result;
}

}  // namespace

RemoteBoundary::RemoteBoundary(const Network& network, const Replica& replica, net::MemoryShare& answers)
    : sides_(new Sides{network.executor, network.watchdog, network.to_replica, network.bodies, replica.services,
                       replica.tasks, replica.to_network}),
      answers_(answers) {}

RemoteBoundary::~RemoteBoundary() {
  while (!sides_->arrived.empty()) {
    Crossing& crossing = sides_->arrived.front();
    crossing.unlink();
    crossing.leave();
  }
}

std::unique_ptr<PendingCall> RemoteBoundary::open(const api::Method& method, api::Request& request,
                                                  CallContext& context) {
  if (is_backlogged()) return std::make_unique<CoroutineCall>(refuse_crossing());
  return cross_call(*sides_, answers_, method, request, context);
}

net::Awaitable<StreamEnd> RemoteBoundary::stream(const api::Method* method, ClientStream* client,
                                                 CallContext* context) {
  if (is_backlogged()) return at_once<StreamEnd>(refuse_crossing());
  return cross_stream(sides_.get(), method, client, context);
}

net::Awaitable<api::HttpAnswer> RemoteBoundary::page(PageRequest request, CallContext* context) {
  if (is_backlogged()) return at_once(api::to_answer(refuse_crossing()));
  return cross_page(sides_.get(), std::move(request), context);
}

void RemoteBoundary::note_refusal(const api::Method& method, api::GrpcCode code) {
  if (is_backlogged()) return;
  ++sides_->unattended;
  sides_->to_replica.send([&sides = *sides_, &method, code] {
    --sides.unattended;
    sides.services.note_refusal(method, code);
  });
}

bool RemoteBoundary::is_backlogged() const { return sides_->unattended >= unattended_max; }

}  // namespace whitewater::service
