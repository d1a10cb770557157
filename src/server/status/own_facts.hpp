// Gathers the Facts of this process from its parts, and reads what it uses from the kernel.
#pragma once

#include "server/status/facts.hpp"
#include "status/member_stats.hpp"

namespace whitewater::server {

struct Parts;

[[nodiscard]] Facts facts_of(const Parts& parts);
// Also takes over the counters of each peer.
[[nodiscard]] status::ServerSnapshot take_metrics(Parts& parts);
// Always the same shares, in the same order.
[[nodiscard]] std::vector<status::MemoryShare> memory_shares(const Parts& parts);
// Without the clients.
[[nodiscard]] status::MemberStats stats_of(const Parts& parts);

}  // namespace whitewater::server
