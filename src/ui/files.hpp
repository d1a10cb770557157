// Serves the static files of the cluster's web page at /ui. They are the same for everybody and reveal nothing about
// the cluster, so they need no authentication. The page gets its data from status::Overview. This code does no I/O and
// may run on any thread.
#pragma once

#include <optional>
#include <string_view>

#include "api/http_answer.hpp"

namespace whitewater::ui {

// Returns the HTTP response for one of the web page's files, or nullopt if `path` is not one of them.
[[nodiscard]] std::optional<api::HttpAnswer> file_at(std::string_view path);

}  // namespace whitewater::ui
