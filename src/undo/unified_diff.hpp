// Computes the unified diff of two texts with Myers' algorithm ("An O(ND) Difference Algorithm and Its Variations",
// 1986). It does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::undo {

// Returns the hunks of the diff, with three lines of context around each change. Control characters and invisible
// characters are escaped as \xNN. With more than 2,000 changed lines, the diff is correct but not minimal.
[[nodiscard]] std::string unified_diff(std::string_view before, std::string_view after);

}  // namespace whitewater::undo
