// One HTTP request of a client, and what its answer means: whether anything was changed, and whether the next endpoint
// may be tried. Pure; messages.hpp makes the requests of the API, and http.hpp sends them.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/errors.hpp"

namespace whitewater::client {

// Answers over this are refused; a range of everything is printed in one piece.
inline constexpr std::size_t answer_bytes_max = 1UL << 30;

struct Request {
  std::string path;
  std::string body{};  // empty: GET
  bool is_write = false;
  std::string token{};  // of a login
  // While the member takes no logins, its Unix socket gives the same answer to a GET of this path. Empty: it does not.
  std::string path_beside{};
  std::size_t answer_bytes_max = client::answer_bytes_max;
};

enum class AnswerMeaning : std::uint8_t {
  success,
  refused,          // final: every member would say the same, and nothing was changed
  try_another,      // nothing was changed and another member may do better
  outcome_unknown,  // a write that may have been applied
};

struct ServerAnswer {
  AnswerMeaning meaning = AnswerMeaning::success;
  std::string message;                // the server's own words, unless it is a success
  std::optional<api::Error> error{};  // Set if the message is one of etcd's errors.
  bool is_unknown_path = false;       // The server has no such page, usually because it runs an earlier version.
};

// What an HTTP answer means for a read or a write. An answer to a write counts as a refusal only if the server is known
// to send its message before it proposes anything.
[[nodiscard]] ServerAnswer judge_answer(bool is_write, unsigned status, std::string_view body);

// Empty if the body is not one JSON object.
[[nodiscard]] boost::json::object object_in(std::string_view body);

// The end of the range of all keys that start with `prefix`; one zero byte when the range has no end.
[[nodiscard]] std::string prefix_range_end(std::string_view prefix);

}  // namespace whitewater::client
