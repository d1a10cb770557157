// Carries out repair::LogRepairFsm, for a member that starts with a damaged log or without its identity. Meanwhile the
// member has no replica. It answers probes, and gives other members what it can read.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::server {

struct Peering;

// Returns once the disk has a whole log. Throws DiskChanged if the member goes on as a new one.
net::Awaitable<void> mend_log(Peering* peering);

}  // namespace whitewater::server
