// Authenticates a client's user, and caches the token that its requests carry. A process has only one user, so it keeps
// one token. The functions block, and any thread may call them. The password must already be set in the endpoint's
// `login`.
#pragma once

#include <optional>
#include <string>

#include "client/http.hpp"

namespace whitewater::client {

// Authenticates the endpoint's user, if it has one, and stores the token in `request`. Returns nullopt on success, and
// the error response or connection problem if the login failed.
[[nodiscard]] std::optional<HttpAnswer> log_in(const Endpoint& endpoint, Request& request, Clock::time_point deadline);
// Like http_call(), but authenticates as the endpoint's user. Logs in again if the cached token has expired.
[[nodiscard]] HttpAnswer call_as_user(const Endpoint& endpoint, Request request, Clock::time_point deadline);
// Returns the token of the last login, or an empty string if there was no login.
[[nodiscard]] std::string last_token();

}  // namespace whitewater::client
