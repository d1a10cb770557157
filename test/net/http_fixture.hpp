// An HTTP server on a loopback port with a handler that tells what it was asked.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "net/http/body.hpp"
#include "net/http/client.hpp"
#include "net/http/server.hpp"
#include "net/reactor_fixture.hpp"

namespace whitewater::net::fixture {

// A body in parts that a test's function writes.
struct PartsBody final : HttpBody {
  using Function = std::function<Awaitable<void>(HttpBodyWriter*)>;
  explicit PartsBody(Function function) : function_(std::move(function)) {}
  Awaitable<void> write_to(HttpBodyWriter* writer) override { return function_(writer); }

 private:
  Function function_;
};

// "METHOD target body", or what the path names.
class TellingHandler final : public HttpHandler {
 public:
  Awaitable<HttpResponse> handle(HttpRequest request) override {
    ++call_count;
    last_headers = request.headers;
    was_local = request.is_local;
    HttpResponse response{.content_type = "text/plain", .body = {}, .headers = {}};
    if (request.is_body_too_large) {
      response.status = 429;
      response.body = "too large: " + std::to_string(request.content_length.value_or(0));
      co_return response;
    }
    if (request.path() == "/slow") co_await sleep_for(base::milliseconds(150));
    if (request.path() == "/close") response.close = true;
    if (request.path() == "/large") {
      response.body.assign(1UL << 20, 'L');
      co_return response;
    }
    if (request.path() == "/empty") {
      response.status = 204;
      response.content_type.clear();
      co_return response;
    }
    if (request.path() == "/parts" || request.path() == "/endless") {
      response.parts = std::make_shared<PartsBody>(write_parts);
      response.is_endless = request.path() == "/endless";
      co_return response;
    }
    if (request.path() == "/made") co_return make_response(std::move(request));
    response.body = request.method + " " + request.target + " " + request.body;
    co_return response;
  }

  PartsBody::Function write_parts;                         // the body of /parts and /endless
  std::function<HttpResponse(HttpRequest)> make_response;  // of /made
  int call_count = 0;
  bool was_local = false;
  HttpHeaders last_headers;
};

struct HttpPort {
  explicit HttpPort(Executor executor, HttpServerOptions options = {},
                    std::size_t answers_bytes_max = std::numeric_limits<std::size_t>::max() / 2)
      : answers(answers_bytes_max),
        server(executor, handler, watchdog, answers, options),
        port(executor, {.peer = nullptr, .http1 = &server, .http2 = nullptr}, watchdog) {}
  Awaitable<void> stop() { co_await port.stop(); }
  [[nodiscard]] Endpoint endpoint() const { return port.endpoint(); }
  [[nodiscard]] Awaitable<std::string> talk(std::string bytes, base::Duration limit = base::seconds(5)) const {
    return fixture::talk(endpoint(), std::move(bytes), limit);
  }

  Watchdog watchdog;
  TellingHandler handler;
  MemoryShare answers;
  HttpServer server;
  Port port;
};

}  // namespace whitewater::net::fixture
