// Defines the stages of a write request. The metrics, the Server-Timing header and the log message for a slow request
// all use these names. The code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace whitewater::status {

// The stages that a write request passes on one member. The server measures the duration of each stage, and records it
// in a histogram with the stage's name as a label.
enum class Stage : std::uint8_t {
  accept,     // The time from reading the request's last byte until the request is parsed.
  queue,      // The time from parsing until the write is proposed to Raft.
  log_write,  // The time from the proposal until the entry is durable in this member's log.
  replicate,  // The time from the proposal until enough followers for a quorum have acknowledged the entry.
  commit,     // The time from the proposal until the entry is committed.
  apply,      // The time from the commit until the entry is applied.
  reply,      // The time from applying the entry until the response is ready to be sent.
};
inline constexpr std::size_t stage_count = 7;
[[nodiscard]] std::string_view describe(Stage stage);

}  // namespace whitewater::status
