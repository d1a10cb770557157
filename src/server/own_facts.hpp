// Gathers the Facts of this process from its parts, and reads what it uses from the kernel.
#pragma once

#include "server/facts.hpp"

namespace whitewater::server {

struct Parts;

[[nodiscard]] Facts facts_of(const Parts& parts);
// Also takes over the counters of each peer.
[[nodiscard]] status::ServerSnapshot take_metrics(Parts& parts);

}  // namespace whitewater::server
