// Reports a running member's state to its service manager (systemd). The status text is the member's role, or the
// reason why it is not ready. WATCHDOG=1 is sent for as long as /livez would pass. This runs on the replica's thread.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::server {

struct Parts;

// Sends the status and watchdog messages until the member stops or the task is cancelled. It returns at once if there
// is no service manager.
net::Awaitable<void> report_to_service_manager(Parts* parts);

}  // namespace whitewater::server
