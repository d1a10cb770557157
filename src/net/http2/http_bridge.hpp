// HttpBridge serves ordinary (non-gRPC) requests that arrive over HTTP/2, using the same handler and the same limits as
// HTTP/1.1. The server owns it, and it runs on the connection's thread.
#pragma once

#include "net/http/server.hpp"
#include "net/http2/server.hpp"

namespace whitewater::net {

class HttpBridge final : public Http2Handler {
 public:
  // `handler`, `watchdog` and `bodies` must outlive this object. `bodies` is the memory budget for request bodies.
  HttpBridge(HttpHandler& handler, Watchdog& watchdog, MemoryShare& bodies, HttpServerOptions options)
      : handler_(handler), watchdog_(watchdog), bodies_(bodies), options_(options) {}

  Awaitable<void> serve(Http2Stream* stream) override;

 private:
  // Reads the request body into `request`. Returns false if the memory budget has no room for it.
  Awaitable<bool> read_body(Http2Stream* stream, HttpRequest* request, MemoryShare::Part* memory);

  HttpHandler& handler_;
  Watchdog& watchdog_;
  MemoryShare& bodies_;
  HttpServerOptions options_;
};

}  // namespace whitewater::net
