// Helpers that print a command's output to stdout, print its errors to stderr, and return its exit code. Any thread may
// call them.
#pragma once

#include <string>

#include "cli/parser.hpp"

namespace whitewater::cli {

// Writes `text` to stdout and flushes it. Returns false on failure. It prints no error, because the usual cause is a
// closed pipe.
[[nodiscard]] bool print(const std::string& text);
// Prints the final output of a command. Returns 0, or the command's failure exit code if the output cannot be written.
[[nodiscard]] int finish(const Line& line, const std::string& text);
// Prints `text` to stderr with the prefix "whitewater: ", and returns `exit`.
int complain(int exit, const std::string& text);
// Prints a help text to stdout or a usage error to stderr, and returns the exit code.
[[nodiscard]] int show(const CliText& text);

}  // namespace whitewater::cli
