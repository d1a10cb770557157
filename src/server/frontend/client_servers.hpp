// ClientServers: the servers of HTTP/1.1 and HTTP/2 of one thread, with their gateways. The replica's thread has one set,
// and so has each network thread. All sets count in the same shares of the memory.
#pragma once

#include "gateway/grpc/gateway.hpp"
#include "gateway/http/gateway.hpp"
#include "net/http2/http_bridge.hpp"
#include "server/context.hpp"

namespace whitewater::server {

struct ClientServers {
  // Reads `context` only here. `watchdog` is that of `executor`'s thread; all outlive it.
  ClientServers(Context& context, const net::Executor& executor, net::Watchdog& watchdog, service::Boundary& services);

  // While connections or their memory are short, clients that stand still give way. With `ends_idle`, some connections that nobody uses make room for new ones.
  void make_room(bool ends_idle);
  // Answers tell their clients to go elsewhere. A sick member says so only in HTTP/1.1.
  void set_draining(bool is_draining, bool closes_after_answers);
  // Of both protocols, but for the counts of requests. Any thread.
  [[nodiscard]] net::HttpServerCounters traffic() const;

  gateway::HttpGateway json;
  net::HttpServer http;
  net::HttpBridge bridge;
  gateway::GrpcGateway grpc;
  net::Http2Server http2;
};

}  // namespace whitewater::server
