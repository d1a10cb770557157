// Defines a client's HTTP request, and classifies the response: whether anything was changed, and whether the next
// endpoint may be tried. This code does no I/O. messages.hpp builds the API requests, and http.hpp sends them.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/errors.hpp"

namespace whitewater::client {

// The default size limit for a response. It is large because a read of all keys arrives and is printed as one response.
inline constexpr std::size_t answer_bytes_max = 1UL << 30;

struct Request {
  std::string path;
  std::string body{};  // The body to POST. If it is empty, the request is a GET.
  bool is_write = false;
  std::string token{};  // The auth token from a login, if any.
  // An alternative to `path` that the member serves on its local Unix socket without authentication, or empty if there
  // is none. The client falls back to it when the member cannot process logins, for example because it has no leader.
  std::string path_beside{};
  std::size_t answer_bytes_max = client::answer_bytes_max;
};

enum class AnswerMeaning : std::uint8_t {
  success,
  refused,          // The error is final: every member would return it, and nothing was changed.
  try_another,      // Nothing was changed, and another member may be able to serve the request.
  outcome_unknown,  // The request was a write that may or may not have been applied.
};

struct ServerAnswer {
  AnswerMeaning meaning = AnswerMeaning::success;
  std::string message;                // The server's error message. Empty on success.
  std::optional<api::Error> error{};  // Set if the message is one of etcd's errors.
  // Set if the server does not know the HTTP path, usually because it runs an earlier version.
  bool is_unknown_path = false;
};

// Classifies the HTTP response to a read or a write. An error for a write counts as a refusal only if the server is
// known to return that error before it proposes anything to Raft.
[[nodiscard]] ServerAnswer judge_answer(bool is_write, unsigned status, std::string_view body);

// Parses `body` as a JSON object. Returns an empty object if it is not one.
[[nodiscard]] boost::json::object object_in(std::string_view body);

// Returns the range end that covers all keys starting with `prefix`. Returns a single zero byte if the range is
// unbounded.
[[nodiscard]] std::string prefix_range_end(std::string_view prefix);

}  // namespace whitewater::client
