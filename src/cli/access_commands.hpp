// The commands about who gets in: user, role and auth as etcdctl's, and peers. Blocking; each returns the exit code.
#pragma once

#include "cli/arguments.hpp"

namespace whitewater::cli {

[[nodiscard]] int run_auth_command(CliCommand command);
[[nodiscard]] int run_peers_command(const CliCommand& command);

}  // namespace whitewater::cli
