// These functions set up a member's signal handling and resource limits. main() calls them before the member opens
// anything.
#pragma once

#include <cstdint>

namespace whitewater::server {

// Makes SIGTERM and SIGINT exit the process at once with code 0, until server::run() installs its own handlers. That is
// safe because no client is served yet, and the data on disk survives a crash at any moment. Without a handler, the
// kernel drops these signals for a container's PID 1. A pod that is deleted while it replays its log would then use up
// its whole grace period.
void end_on_signals();

// Blocks SIGHUP, which requests a reload and must never terminate the process. The blocked signal interrupts no system
// call in any thread. It stays pending, even across an exec, until take_hangup() consumes it. Call this before starting
// any thread.
void hold_hangups();
// Returns true if at least one SIGHUP has arrived since the last call. It never blocks.
[[nodiscard]] bool take_hangup();

// The highest limit on open files that the process asks for. A higher one would slow down libraries that iterate over
// all possible descriptors.
inline constexpr std::uint64_t open_files_max = 1'048'576;
// Raises the soft limit on open files as far as allowed, but to at most open_files_max, and returns the resulting
// limit. This is needed because container runtimes start a process with a limit of 1024, and a pod spec has no field to
// change it.
std::uint64_t raise_open_files();

}  // namespace whitewater::server
