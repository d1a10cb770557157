// The commands user, role and auth: from their arguments to a request, and from its answer to etcdctl's lines. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/protocol.hpp"

namespace whitewater::cli {

// `words`: the arguments that are no flags. Their number is right. Returns what is wrong.
[[nodiscard]] std::optional<std::string> read_auth_words(const std::vector<std::string>& words, CliCommand& command);
[[nodiscard]] CliRequest make_auth_request(const api::AuthRequest& request);
[[nodiscard]] std::string auth_lines(const api::AuthRequest& request, const boost::json::object& answer);
// Those of the list `key` of an answer.
[[nodiscard]] std::vector<std::string> names_in(const boost::json::object& answer, std::string_view key);

}  // namespace whitewater::cli
