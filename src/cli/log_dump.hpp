// `whitewater log dump`: prints the Raft log of a stopped member. Runs on the calling thread, without a reactor or a
// network, and writes no file. docs/cli.md holds its contract.
#pragma once

#include <optional>

namespace whitewater::cli {

// The exit code; nothing when the line is about another command.
[[nodiscard]] std::optional<int> run_log_command(int argc, char** argv);

}  // namespace whitewater::cli
