// Helpers that connect a command to the API client (client/). They load the credentials before the first request, and
// turn a failed request into a message and an exit code. They block the calling thread, and throw Failure on errors.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "cli/command.hpp"
#include "client/call.hpp"

namespace whitewater::cli {

using client::not_etcds_answer;
using client::reading;
using client::writing;

inline constexpr const char* unknown_write = "The write may or may not have been applied; read the key to find out.";
inline constexpr const char* safe_to_repeat = "It may or may not have been done; it is safe to repeat the command.";

// Returns the endpoints of the command line, ready for requests. Checks the TLS files, and reads the password from its
// file or prompts for it on the terminal.
[[nodiscard]] client::Target connect(const Line& line);

// Returns the CliExit code that corresponds to the outcome of a request.
[[nodiscard]] int exit_of(const client::Outcome& outcome);
// Returns the error message of a failed request, followed by advice. If no endpoint answered, the advice says what to
// check. If a write may have been applied, the advice is `if_unknown`.
[[nodiscard]] std::string problem_of(const client::Outcome& outcome, std::string_view if_unknown = {});
// Returns the response body if the request succeeded. Otherwise throws Failure, which ends the command.
[[nodiscard]] std::string body_of(const Line& line, client::Outcome outcome, std::string_view if_unknown = {});

// If the member does not know the request's HTTP path, replaces the error with a hint that the command `what` needs
// `version` or later. Any other outcome is returned unchanged.
[[nodiscard]] client::Outcome with_hint_for_earlier(client::Outcome outcome, std::string_view what,
                                                    std::string_view version = "1.3.0");

template <class Response>
[[nodiscard]] Response response_in(const std::string& body, int exit = EtcdctlExit::error,
                                   const char* problem = not_etcds_answer) {
  auto response = client::message_in<Response>(body);
  if (!response) throw Failure{exit, problem};
  return std::move(*response);
}

}  // namespace whitewater::cli
