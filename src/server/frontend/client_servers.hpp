// ClientServers bundles the HTTP/1.1 and HTTP/2 servers of one thread with their gateways. The replica's thread has one
// instance, and so does each network thread. All instances share the same memory budgets.
#pragma once

#include "gateway/grpc/gateway.hpp"
#include "gateway/http/gateway.hpp"
#include "net/http2/http_bridge.hpp"
#include "server/context.hpp"

namespace whitewater::server {

struct ClientServers {
  // All reference arguments must outlive this object. `context` is read only in the constructor. `watchdog` must be the
  // one that runs on the thread of `executor`.
  ClientServers(Context& context, const net::Executor& executor, net::Watchdog& watchdog, service::Boundary& services);

  // Frees resources by closing the connections of stalled clients. Call this while connections or their memory are
  // short. With `ends_idle`, it also closes some idle connections to make room for new ones.
  void make_room(bool ends_idle);
  // Sets whether responses tell clients to disconnect. `is_draining` applies to HTTP/1.1 and HTTP/2, and
  // `closes_after_answers` only to HTTP/1.1. A stalled or partitioned member sets `closes_after_answers` to move its
  // clients to other members.
  void set_draining(bool is_draining, bool closes_after_answers);
  // Returns the counters of HTTP/1.1 and HTTP/2 added together, except that the request counts cover only HTTP/1.1. Any
  // thread may call this.
  [[nodiscard]] net::HttpServerCounters traffic() const;

  gateway::HttpGateway json;
  net::HttpServer http;
  net::HttpBridge bridge;
  gateway::GrpcGateway grpc;
  net::Http2Server http2;
};

}  // namespace whitewater::server
