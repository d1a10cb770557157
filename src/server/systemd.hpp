// Tells a service manager the state of this process, by the protocol of sd_notify(3): one datagram to the socket that
// NOTIFY_SOCKET names. Does nothing without that variable, and never waits.
#pragma once

#include <string_view>

namespace whitewater::server {

// `state`: one assignment, such as "READY=1". False: there is a manager, and it has not got the message.
bool notify_systemd(std::string_view state);
[[nodiscard]] bool has_service_manager();

// EX_TEMPFAIL, in the place of ExitCode::superseded where the next start mends the matter. A unit must not restart after
// that code, because a member that a newer run has superseded would then supersede that one.
inline constexpr int exit_code_start_again = 75;

}  // namespace whitewater::server
