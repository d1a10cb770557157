// What `whitewater top` prints of a member's answer (status/top.hpp). Pure.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <string>

namespace whitewater::cli {

// Of the quotas it shows the fullest.
[[nodiscard]] std::string format_top(const boost::json::object& top, std::size_t quotas_max);

}  // namespace whitewater::cli
