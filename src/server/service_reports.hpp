// What a member tells its service manager while it runs: its role or why it is not ready, and WATCHDOG=1 for as long as /livez
// would pass. Reactor thread.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::server {

struct Parts;

// Until the member stops or this task is cancelled. Without a manager it ends at once.
net::Awaitable<void> report_to_service_manager(Parts* parts);

}  // namespace whitewater::server
