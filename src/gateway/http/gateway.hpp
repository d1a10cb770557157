// HttpGateway: what the client port answers over HTTP: the API in JSON, and the operator's pages. It turns bytes into
// requests and responses into bytes, and knows no method by name. Owned by the Frontend; runs on the thread of the
// clients' connections.
#pragma once

#include <string>

#include "api/json/event_cache.hpp"
#include "net/http/server.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

struct HttpGatewayOptions {
  std::string version;  // Whitewater's
  std::size_t message_bytes_max = api::message_bytes_max;
  bool serves_api = true;  // false: the pages alone, and the API only over gRPC
};

class HttpGateway final : public net::HttpHandler {
 public:
  // `services` and `watchdog` must outlive the gateway.
  HttpGateway(HttpGatewayOptions options, service::Boundary& services, net::Watchdog& watchdog)
      : options_(std::move(options)), services_(services), watchdog_(watchdog) {}

  net::Awaitable<net::HttpResponse> handle(net::HttpRequest request) override;

 private:
  [[nodiscard]] bool serves(const status::Route& route, const net::HttpRequest& request) const;
  [[nodiscard]] bool serves_keys(const net::HttpRequest& request) const;

  HttpGatewayOptions options_;
  service::Boundary& services_;
  net::Watchdog& watchdog_;
  api::JsonEventCache events_;
};

}  // namespace whitewater::gateway
