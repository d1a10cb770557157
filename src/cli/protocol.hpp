// The client commands' side of the JSON API: request bodies, the meaning of answers, and the question whether the next
// endpoint may be tried. Pure text in, text and values out; http.hpp sends and receives it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/arguments.hpp"

namespace whitewater::cli {

struct CliRequest {
  std::string path;
  std::string body;  // empty: GET
  bool is_write = false;
  std::string token{};  // of a login
};
// The line of an HTTP request that carries its token, or nothing.
[[nodiscard]] inline std::string token_line(const CliRequest& request) {
  return request.token.empty() ? "" : "Authorization: " + request.token + "\r\n";
}

// The request of a command; `value` is what put writes (already read from standard input).
[[nodiscard]] CliRequest make_request(const CliCommand& command, std::string_view value);

// The end of the range of all keys that start with `prefix`; one zero byte when the range has no end.
[[nodiscard]] std::string prefix_range_end(std::string_view prefix);

enum class AnswerMeaning : std::uint8_t {
  success,
  refused,          // final: every member would say the same, and nothing was changed
  try_another,      // nothing was changed and another member may do better
  outcome_unknown,  // a write that may have been applied
};

struct ServerAnswer {
  AnswerMeaning meaning = AnswerMeaning::success;
  std::string message;  // the server's own words, unless it is a success
};

// What an HTTP answer means for a read or a write. An answer to a write counts as a refusal only if the server is known
// to send its message before it proposes anything.
[[nodiscard]] ServerAnswer judge_answer(bool is_write, unsigned status, std::string_view body);

struct CliKeyValue {
  std::string key;
  std::string value;
  std::int64_t create_revision = 0;
  std::int64_t mod_revision = 0;
  std::int64_t version = 0;
};
struct CliRange {
  std::vector<CliKeyValue> kvs;
  std::int64_t count = 0;
  bool more = false;
};
struct CliStatus {
  std::string member_id, version, leader;  // leader: "" when there is none
  std::int64_t db_size_bytes = 0;
  std::int64_t raft_term = 0;
  std::int64_t raft_index = 0;
  std::int64_t raft_applied_index = 0;
  std::vector<std::string> errors;
};

struct CliMembershipEvent {
  std::int64_t index = 0;
  std::int64_t unix_seconds = 0;
  std::string kind, id, name, reason;
};

// nullopt: the body is not such an answer.
[[nodiscard]] std::optional<CliRange> parse_range(std::string_view body);
[[nodiscard]] std::optional<std::int64_t> parse_deleted(std::string_view body);
[[nodiscard]] std::optional<std::vector<CliMembershipEvent>> parse_history(std::string_view body);
[[nodiscard]] std::optional<CliStatus> parse_status(std::string_view body);

}  // namespace whitewater::cli
