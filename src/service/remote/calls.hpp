// Calls with one answer that cross from a network thread to the replica's thread: unary methods and the operator's pages.
// Each is made on the network thread; cancelling it there cancels it on the other side.
#pragma once

#include "net/memory_share.hpp"
#include "service/remote/crossing.hpp"

namespace whitewater::service {

// `answers` counts a long answer while it crosses.
[[nodiscard]] std::unique_ptr<PendingCall> cross_call(Sides& sides, net::MemoryShare& answers,
                                                      const api::Method& method, api::Request& request,
                                                      CallContext& context);
net::Awaitable<api::HttpAnswer> cross_page(Sides* sides, PageRequest request, CallContext* context);

}  // namespace whitewater::service
