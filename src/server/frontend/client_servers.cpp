#include "server/frontend/client_servers.hpp"

#include <algorithm>

#include "net/refusals.hpp"

namespace whitewater::server {
namespace {

// A connection counts as idle, and may be closed to make room, if it has had no call for this long.
constexpr base::Duration idle_time_min = base::seconds(5);
constexpr std::size_t idle_ended_at_once_max = 128;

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

// Returns the initial HTTP/2 stream window, which is how much a call may send before memory is reserved for its
// message. A larger window saves a large request one round trip.
std::uint32_t stream_window_bytes(const Context& context) {
  return static_cast<std::uint32_t>(
      std::clamp<std::size_t>(context.budget.bodies.guaranteed_bytes / 64, 64UL << 10, 1UL << 20));
}

}  // namespace

ClientServers::ClientServers(Context& context, const net::Executor& executor, net::Watchdog& watchdog,
                             service::Boundary& services)
    : json({context.about.version, message_bytes_max(context), context.options.json_api}, services, watchdog),
      http(executor, json, watchdog, context.answers, http_options(context)),
      bridge(json, watchdog, context.bodies, http_options(context)),
      grpc(services, message_bytes_max(context), watchdog, context.bodies, &bridge),
      http2(executor, grpc, watchdog, context.bodies, context.answers,
            {.streams_max = static_cast<std::uint32_t>(context.options.max_concurrent_streams),
             .stream_window_bytes = stream_window_bytes(context),
             .hold_timeout = base::milliseconds(context.options.request_timeout_ms),
             .ping_interval = base::milliseconds(context.options.grpc_keepalive_interval_ms),
             .ping_timeout = base::milliseconds(context.options.grpc_keepalive_timeout_ms),
             .clients = &context.clients,
             .reconnects = &context.reconnects}) {}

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

void ClientServers::make_room(bool ends_idle) {
  http.end_dismissed();
  http2.shrink();
  http.end_stalled_since(net::now() - net::crowded_patience);
  http2.end_stalled_since(net::now() - net::crowded_patience);
  if (!ends_idle) return;
  const base::Instant since = net::now() - idle_time_min;
  net::count_of(net::RefusalKind::connection_idle) +=
      http.end_idle_since(since, idle_ended_at_once_max) + http2.end_idle_since(since, idle_ended_at_once_max);
}

void ClientServers::set_draining(bool is_draining, bool closes_after_answers) {
  is_draining || closes_after_answers ? http.begin_drain() : http.end_drain();
  is_draining ? http2.begin_drain() : http2.end_drain();
}

}  // namespace whitewater::server
