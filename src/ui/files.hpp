// The files of the cluster page, /ui. They are the same for everybody and tell nothing of the cluster, so they need no
// user. The page gets its data from status::Overview. Pure, any thread.
#pragma once

#include <optional>
#include <string_view>

#include "api/http_answer.hpp"

namespace whitewater::ui {

// Nothing for a path that is not one of the page's.
[[nodiscard]] std::optional<api::HttpAnswer> file_at(std::string_view path);

}  // namespace whitewater::ui
