// These functions pass a call with a single response (a unary method or an operator's HTTP request) from a network
// thread to the replica's thread. Call them on the network thread. Cancelling the call there also cancels it on the
// replica's thread.
#pragma once

#include "net/memory_share.hpp"
#include "service/remote/crossing.hpp"

namespace whitewater::service {

// Returns a unary call that is executed on the replica's thread. A large response is charged to the memory budget
// `answers` while it travels back to the network thread.
[[nodiscard]] std::unique_ptr<PendingCall> cross_call(Sides& sides, net::MemoryShare& answers,
                                                      const api::Method& method, api::Request& request,
                                                      CallContext& context);
net::Awaitable<api::HttpAnswer> cross_page(Sides* sides, PageRequest request, CallContext* context);

}  // namespace whitewater::service
