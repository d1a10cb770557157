// Formats a member's usage report (status/top.hpp) for `whitewater top`. Does no I/O.
#pragma once

#include <cstddef>
#include <string>

#include "cli/fitted_table.hpp"
#include "status/top.hpp"

namespace whitewater::cli {

// Formats the report with at most `rows_max` rows per table, except that all reported clients are listed. The quota
// table shows the quotas that are closest to their limits.
[[nodiscard]] std::string format_top(const status::Top& top, std::size_t rows_max, Width width = {});
// Formats the report with as many rows per table as fit into `lines` terminal lines.
[[nodiscard]] std::string format_top_screen(const status::Top& top, std::size_t lines, Width width);

// Returns the path and the query that ask a member for its report on the keys with this prefix.
[[nodiscard]] std::string top_target(std::string_view prefix, std::uint64_t rows);

}  // namespace whitewater::cli
