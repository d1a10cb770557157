// The commands for daily work with keys. commands.cpp has their rows. They block the calling thread, and return the exit code.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] int delete_keys(const Line& line);
[[nodiscard]] int list_keys(const Line& line);
[[nodiscard]] int edit_key(const Line& line);
[[nodiscard]] int export_keys(const Line& line);
[[nodiscard]] int import_keys(const Line& line);

}  // namespace whitewater::cli
