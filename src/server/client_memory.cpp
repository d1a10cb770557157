#include "server/client_memory.hpp"

#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration overload_look_interval = base::milliseconds(250);
// Longer than stalled clients may hold memory, so that only what the member cannot mend makes it unready.
constexpr base::Duration overload_time_min = base::seconds(3);
constexpr base::Duration eviction_report_time = base::seconds(600);

std::string exhausted_share(const Parts& parts) {
  if (parts.clients.is_exhausted()) return "connections";
  if (parts.answers.is_exhausted()) return "answers";
  return parts.http->bodies().is_exhausted() ? "request bodies" : "";
}

}  // namespace

net::Awaitable<void> watch_overload(Parts* parts) {
  base::Instant had_room_at = net::now();
  while (true) {
    co_await net::sleep_for(overload_look_interval);
    const std::string share = exhausted_share(*parts);
    const base::Instant now = net::now();
    if (share.empty()) had_room_at = now;
    parts->condition.overload = now - had_room_at < overload_time_min ? "" : "clients hold all the memory for " + share;
  }
}

status::DoctorInput::Clients client_facts(const Parts& parts) {
  const net::ClientShare::Evictions& evictions = parts.clients.evictions();
  const bool is_recent = net::now() - evictions.last_at < eviction_report_time;
  return {parts.clients.is_crowded(), parts.clients.describe_largest(), is_recent ? evictions.last_client : ""};
}

}  // namespace whitewater::server
