// The user of a client, and the token that its requests carry. A process has one user, so it keeps one token.
// Blocking; any thread. The endpoint's login holds its password by now.
#pragma once

#include <optional>
#include <string>

#include "client/http.hpp"

namespace whitewater::client {

// Logs in, and puts the token into `request`; nothing to do without a user. Returns what has refused the login.
[[nodiscard]] std::optional<HttpAnswer> log_in(const Endpoint& endpoint, Request& request, Clock::time_point deadline);
// http_call() as the endpoint's user. Logs in again when the token has expired.
[[nodiscard]] HttpAnswer call_as_user(const Endpoint& endpoint, Request request, Clock::time_point deadline);
// Of the last login; empty: none.
[[nodiscard]] std::string last_token();

}  // namespace whitewater::client
