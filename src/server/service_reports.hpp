// What a member tells its service manager while it runs: its role or why it is not ready, and WATCHDOG=1 for as long as /livez
// would pass. Reactor thread.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::server {

struct Parts;

// Runs until the member stops or this task is cancelled. It ends at once if there is no service manager.
net::Awaitable<void> report_to_service_manager(Parts* parts);

}  // namespace whitewater::server
