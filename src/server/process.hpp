// What the process of a member settles with the kernel before it opens anything. Called once, from main().
#pragma once

#include <cstdint>

namespace whitewater::server {

// SIGTERM and SIGINT end the process at once, with exit code 0, until server::run() listens for them: no client is
// served yet, and the disk takes a crash at any moment. Without a handler the kernel drops them where this process is
// the container's first, and a pod that is deleted while it replays its log costs its whole grace period.
void end_on_signals();

// SIGHUP asks for a reload, and never ends the process. It is blocked, so it interrupts no system call of any thread, and
// waits for take_hangup(), also over an exec. To be called before any thread is started.
void hold_hangups();
// True once for all that have come since the last call. Never waits.
[[nodiscard]] bool take_hangup();

// More than a million cost time wherever a library goes through all of them.
inline constexpr std::uint64_t open_files_max = 1'048'576;
// Raises the limit of open files as far as this process may, to at most open_files_max: container runtimes start with
// 1024, and a pod has no field for it. Returns the limit that holds now.
std::uint64_t raise_open_files();

}  // namespace whitewater::server
