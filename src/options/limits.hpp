// Finds the resource limits of this process: those of its cgroup and the parent cgroups (v1 or v2), and those of the
// machine. `root` is the directory that contains /proc and /sys, which tests override. The functions are called once at
// startup, and may run on any thread.
#pragma once

#include <cstdint>
#include <string>

namespace whitewater::options {

// Returns the memory that this process may use, in bytes, rounded down to a multiple of 1 MiB.
[[nodiscard]] std::uint64_t find_memory_limit(const std::string& root = "/");
// Returns the number of cores that this process may run on, or its CPU quota in whole cores if that is smaller. The
// result is at least 1.
[[nodiscard]] std::uint64_t find_cores(const std::string& root = "/");
// Returns the number of files that a member can have open once it has raised its soft limit. This is the hard limit,
// capped at 1,048,576, or 0 if the limit is unknown.
[[nodiscard]] std::uint64_t find_open_files();

}  // namespace whitewater::options
