// `whitewater discover`: shows what each way of finding peers sees now, and writes the peers file for an init
// container. Runs on a reactor of its own, without a member. docs/cli.md holds its contract.
#pragma once

namespace whitewater::cli {

struct DiscoverCommand;

// Returns the exit code. May replace this process by the executable for epoll.
[[nodiscard]] int discover(const DiscoverCommand& command, char** argv);

}  // namespace whitewater::cli
