// What the kernel lets this process use: the limits of its control group and the groups above it (cgroup v2 or v1), and
// of the machine. `root` is the folder that holds /proc and /sys, for tests. Asked once, at the start; any thread.
#pragma once

#include <cstdint>
#include <string>

namespace whitewater::options {

// In whole MiB.
[[nodiscard]] std::uint64_t find_memory_limit(const std::string& root = "/");
// The cores that it may run on, or those that its quota of CPU time fills when they are fewer. At least one.
[[nodiscard]] std::uint64_t find_cores(const std::string& root = "/");
// The hard limit, as far as a member raises its own to it.
[[nodiscard]] std::uint64_t find_open_files();

}  // namespace whitewater::options
