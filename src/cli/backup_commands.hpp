// The commands `snapshot`, `backup` and `force-new-cluster`. They run on the calling thread, without a reactor.
#pragma once

#include <optional>

namespace whitewater::cli {

// The exit code of the process (CliExit), or nullopt for another command.
[[nodiscard]] std::optional<int> run_backup_command(int argc, char** argv);

}  // namespace whitewater::cli
