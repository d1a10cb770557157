// `whitewater create-secret`: makes the members' secret or certificates inside the Kubernetes cluster, for a chart that was
// rendered without one and so cannot keep a random value. Never reads or replaces a Secret. Runs a reactor of its own.
#pragma once

#include <optional>

namespace whitewater::cli {

// The exit code; nothing when the line is about another command.
[[nodiscard]] std::optional<int> run_create_secret_command(int argc, char** argv);

}  // namespace whitewater::cli
