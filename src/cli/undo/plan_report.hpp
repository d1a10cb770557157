// The plan of an undo or an import and what became of it, as text and as JSON. Pure.
#pragma once

#include <boost/json/object.hpp>

#include "undo/plan.hpp"

namespace whitewater::cli {

enum class Purpose : std::uint8_t { point, revisions, import, resume, take_back };

// At most `listed_max` keys of each list are named.
[[nodiscard]] std::string format_plan(const undo::Plan& plan, std::size_t listed_max, Purpose purpose);
// Their number, `why`, and their names.
[[nodiscard]] std::string format_left(const std::vector<std::string>& keys, std::string_view why,
                                      std::size_t listed_max);

[[nodiscard]] boost::json::object json_of_plan(const undo::Plan& plan, std::size_t listed_max);
[[nodiscard]] boost::json::array json_of_keys(std::span<const std::string> keys, std::size_t listed_max = SIZE_MAX);

}  // namespace whitewater::cli
