#include "service/remote/boundary.hpp"

#include <utility>

#include "service/remote/calls.hpp"
#include "service/remote/streams.hpp"

namespace whitewater::service {

RemoteBoundary::RemoteBoundary(const Network& network, const Replica& replica, net::MemoryShare& answers)
    : sides_(new Sides{network.executor, network.watchdog, network.to_replica, replica.services, replica.tasks,
                       replica.to_network}),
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
  return cross_call(*sides_, answers_, method, request, context);
}

net::Awaitable<StreamEnd> RemoteBoundary::stream(const api::Method* method, ClientStream* client,
                                                 CallContext* context) {
  return cross_stream(sides_.get(), method, client, context);
}

net::Awaitable<api::HttpAnswer> RemoteBoundary::page(PageRequest request, CallContext* context) {
  return cross_page(sides_.get(), std::move(request), context);
}

void RemoteBoundary::note_refusal(const api::Method& method, api::GrpcCode code) {
  sides_->to_replica.send([&services = sides_->services, &method, code] { services.note_refusal(method, code); });
}

}  // namespace whitewater::service
