// Formats the plan and the result of `undo` or `import`, as text or as JSON. Does no I/O.
#pragma once

#include <boost/json/object.hpp>

#include "undo/plan.hpp"

namespace whitewater::cli {

enum class Purpose : std::uint8_t { point, revisions, import, resume, take_back };

// Formats the writes that `undo` or `import` is about to make, for the user to review. The keys are grouped by what
// happens to them, and each group lists at most `listed_max` names.
[[nodiscard]] std::string format_plan(const undo::Plan& plan, std::size_t listed_max, Purpose purpose);
// Describes keys that are skipped: their count, the reason `why`, and up to `listed_max` of their names.
[[nodiscard]] std::string format_left(const std::vector<std::string>& keys, std::string_view why,
                                      std::size_t listed_max);

[[nodiscard]] boost::json::object json_of_plan(const undo::Plan& plan, std::size_t listed_max);
[[nodiscard]] boost::json::array json_of_keys(std::span<const std::string> keys, std::size_t listed_max = SIZE_MAX);

}  // namespace whitewater::cli
