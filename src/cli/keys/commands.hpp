// The commands `del`, `ls`, `edit`, `export` and `import`, which commands.cpp registers. Each function blocks the
// calling thread and returns the exit code.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] int delete_keys(const Line& line);
[[nodiscard]] int list_keys(const Line& line);
[[nodiscard]] int edit_key(const Line& line);
[[nodiscard]] int export_keys(const Line& line);
[[nodiscard]] int import_keys(const Line& line);

}  // namespace whitewater::cli
