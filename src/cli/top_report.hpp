// What `whitewater top` prints of a member's answer (status/top.hpp). Pure.
#pragma once

#include <cstddef>
#include <string>

#include "status/top.hpp"

namespace whitewater::cli {

// Of the quotas it shows the fullest.
[[nodiscard]] std::string format_top(const status::Top& top, std::size_t quotas_max);

}  // namespace whitewater::cli
