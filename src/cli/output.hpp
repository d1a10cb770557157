// What a command produces: text on stdout, one line on stderr, an exit code. Any thread.
#pragma once

#include <string>

#include "cli/parser.hpp"

namespace whitewater::cli {

// Writes all of it to stdout. False when that failed; a closed pipe is not worth a message.
[[nodiscard]] bool print(const std::string& text);
// The last output of a command. Returns 0, or the command's exit code for a failure.
[[nodiscard]] int finish(const Line& line, const std::string& text);
// One line to stderr; returns the exit code.
int complain(int exit, const std::string& text);
// Returns the exit code.
[[nodiscard]] int show(const CliText& text);

}  // namespace whitewater::cli
