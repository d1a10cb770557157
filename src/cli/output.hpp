// What a command produces: text on stdout, one line on stderr, an exit code. Any thread.
#pragma once

#include <string>

#include "base/log_line.hpp"
#include "cli/parser.hpp"

namespace whitewater::cli {

// Writes all of it to stdout. False when that failed; a closed pipe is not worth a message.
[[nodiscard]] bool print(const std::string& text);
// The last output of a command. Returns 0, or the command's exit code for a failure.
[[nodiscard]] int finish(const Line& line, const std::string& text);
// If `descriptor` leads to systemd's journal (JOURNAL_STREAM), each line gets the prefix "<N>" of sd-daemon(3).
[[nodiscard]] std::string with_priority(int descriptor, base::LogLevel level, std::string_view lines);
void print_to_stderr(base::LogLevel level, std::string_view lines);
// One line to stderr; returns the exit code.
int complain(int exit, const std::string& text);
// Returns the exit code.
[[nodiscard]] int show(const CliText& text);

}  // namespace whitewater::cli
