// HttpGateway serves the HTTP requests on the client port: the JSON API and the pages for operators. It decodes
// requests and encodes responses generically, without code for individual methods. The Frontend owns it, and it runs on
// the thread of the client connections.
#pragma once

#include <string>

#include "api/json/event_cache.hpp"
#include "net/http/server.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

struct HttpGatewayOptions {
  std::string version;  // The version of Whitewater.
  std::size_t message_bytes_max = api::message_bytes_max;
  // If false, the gateway serves only the pages for operators, and the API is available only over gRPC.
  bool serves_api = true;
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
