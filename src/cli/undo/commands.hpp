// The commands `history`, `diff` and `undo`, each in its own file. commands.cpp registers them, and src/undo contains
// their logic. Each function blocks the calling thread and returns the exit code. It throws base::FatalError on
// failure.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] int show_history(const Line& line);
[[nodiscard]] int show_diff(const Line& line);
[[nodiscard]] int undo_changes(const Line& line);

}  // namespace whitewater::cli
