// HttpBridge: serves ordinary HTTP requests that come over HTTP/2 with the handler of HTTP/1.1, under the same limits.
// Owned by the server; the connection's thread.
#pragma once

#include "net/http/server.hpp"
#include "net/http2/server.hpp"

namespace whitewater::net {

class HttpBridge final : public Http2Handler {
 public:
  // All outlive it. `bodies` counts the memory of requests.
  HttpBridge(HttpHandler& handler, Watchdog& watchdog, MemoryShare& bodies, HttpServerOptions options)
      : handler_(handler), watchdog_(watchdog), bodies_(bodies), options_(options) {}

  Awaitable<void> serve(Http2Stream* stream) override;

 private:
  // False: there is no memory for the body.
  Awaitable<bool> read_body(Http2Stream* stream, HttpRequest* request, MemoryShare::Part* memory);

  HttpHandler& handler_;
  Watchdog& watchdog_;
  MemoryShare& bodies_;
  HttpServerOptions options_;
};

}  // namespace whitewater::net
