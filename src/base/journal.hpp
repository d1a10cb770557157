// Marks lines with their priority where the output leads to systemd's journal. Any thread.
#pragma once

#include <string>
#include <string_view>

#include "base/log_line.hpp"

namespace whitewater::base {

// If `descriptor` leads to the journal (JOURNAL_STREAM), each line gets the prefix "<N>" of sd-daemon(3).
[[nodiscard]] std::string with_priority(int descriptor, LogLevel level, std::string_view lines);
void print_to_stderr(LogLevel level, std::string_view lines);

}  // namespace whitewater::base
