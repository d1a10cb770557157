// What `whitewater top` prints of a member's answer (status/top.hpp). Pure.
#pragma once

#include <cstddef>
#include <string>

#include "cli/fitted_table.hpp"
#include "status/top.hpp"

namespace whitewater::cli {

// At most so many rows of each table. Of the quotas it shows the fullest.
[[nodiscard]] std::string format_top(const status::Top& top, std::size_t rows_max, Width width = {});
// With as many rows as these lines hold.
[[nodiscard]] std::string format_top_screen(const status::Top& top, std::size_t lines, Width width);

// Returns the path and the query that ask a member for its report on the keys with this prefix.
[[nodiscard]] std::string top_target(std::string_view prefix, std::uint64_t rows);

}  // namespace whitewater::cli
