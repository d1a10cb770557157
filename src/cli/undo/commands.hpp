// The commands `history`, `diff` and `undo`, each in a file of its own. commands.cpp has their rows, and src/undo does their
// work. They block the calling thread, and return the exit code. A failure leaves as base::FatalError.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] int show_history(const Line& line);
[[nodiscard]] int show_diff(const Line& line);
[[nodiscard]] int undo_changes(const Line& line);

}  // namespace whitewater::cli
