// The unified diff of two texts, by Myers' algorithm ("An O(ND) Difference Algorithm and Its Variations", 1986). Pure.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::undo {

// The hunks, with three lines around each change. What a terminal would obey or hide is shown as \xNN. Beyond 2,000
// changed lines the diff is right, but not the shortest.
[[nodiscard]] std::string unified_diff(std::string_view before, std::string_view after);

}  // namespace whitewater::undo
