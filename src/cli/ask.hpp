// Between a command and client/: what has to be read before the first call, and how a call that has failed ends the
// command. Blocking; the calling thread. Each failure leaves as Failure.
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

// The line's target, ready for calls: checks the files of TLS, and reads the password's file or asks the terminal.
[[nodiscard]] client::Target connect(const Line& line);

// As a CliExit.
[[nodiscard]] int exit_of(const client::Outcome& outcome);
// With the next step: what to look at when nobody has answered, or `if_unknown` for a write that may have been applied.
[[nodiscard]] std::string problem_of(const client::Outcome& outcome, std::string_view if_unknown = {});
// Of a call that is done. Any other ends the command.
[[nodiscard]] std::string body_of(const Line& line, client::Outcome outcome, std::string_view if_unknown = {});

// Explains the answer of a member that does not know a page yet. `what` is the command, which came with `version`.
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
