// These functions prefix log lines with their priority if the output goes to systemd's journal. They may be called from
// any thread.
#pragma once

#include <string>
#include <string_view>

#include "base/log_line.hpp"

namespace whitewater::base {

// Returns `lines` with the priority prefix "<N>" of sd-daemon(3) on each line if `descriptor` is connected to the
// journal (JOURNAL_STREAM). Otherwise returns `lines` unchanged.
[[nodiscard]] std::string with_priority(int descriptor, LogLevel level, std::string_view lines);
void print_to_stderr(LogLevel level, std::string_view lines);

}  // namespace whitewater::base
