// The user of a client command: its password, and the token that its requests carry. A command has one user, so the
// process keeps one token. Blocking; any thread.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "cli/http.hpp"

namespace whitewater::cli {

// Before anything is sent: checks the files of TLS, and reads the password's file or asks the terminal. Returns what is
// wrong.
[[nodiscard]] std::optional<std::string> prepare_client(CliCommand& command);

// Logs in, and puts the token into `request`; nothing to do without a user. Returns what has refused the login.
[[nodiscard]] std::optional<std::variant<HttpReply, HttpProblem>> log_in(const CliEndpoint& endpoint,
                                                                         CliRequest& request,
                                                                         CliClock::time_point deadline);
// http_call() as the endpoint's user. Logs in again when the token has expired.
[[nodiscard]] std::variant<HttpReply, HttpProblem> call_as_user(const CliEndpoint& endpoint, CliRequest request,
                                                                CliClock::time_point deadline);
// Of the last login; empty: none.
[[nodiscard]] std::string last_token();

}  // namespace whitewater::cli
