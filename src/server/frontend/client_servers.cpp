#include "server/frontend/client_servers.hpp"

namespace whitewater::server {
namespace {

std::size_t message_bytes_max(const Context& context) {
  return api::message_bytes_for(context.options.max_request_bytes);
}

net::HttpServerOptions http_options(Context& context) {
  net::HttpServerOptions http;
  http.body_bytes_max = api::http_body_bytes_for(message_bytes_max(context));
  http.bodies = &context.bodies;
  http.clients = &context.clients;
  return http;
}

}  // namespace

ClientServers::ClientServers(Context& context, const net::Executor& executor, net::Watchdog& watchdog,
                             service::Boundary& services)
    : json({context.about.version, message_bytes_max(context), context.options.json_api}, services),
      http(executor, json, watchdog, context.answers, http_options(context)),
      bridge(json, watchdog, context.bodies, http_options(context)),
      grpc(services, message_bytes_max(context), watchdog, context.bodies, &bridge),
      http2(executor, grpc, watchdog, context.bodies, context.answers,
            {.streams_max = static_cast<std::uint32_t>(context.options.max_concurrent_streams),
             .hold_timeout = base::milliseconds(context.options.request_timeout_ms),
             .clients = &context.clients}) {}

net::HttpServerCounters ClientServers::traffic() const {
  net::HttpServerCounters sum = http.counters();
  const net::Http2ServerCounters& more = http2.counters();
  sum.connections += more.connections;
  sum.open_connections += more.open_connections;
  sum.timeouts += more.timeouts;
  sum.received_bytes += more.received_bytes;
  sum.sent_bytes += more.sent_bytes;
  return sum;
}

void ClientServers::set_draining(bool is_draining) {
  is_draining ? http.begin_drain() : http.end_drain();
  is_draining ? http2.begin_drain() : http2.end_drain();
}

}  // namespace whitewater::server
