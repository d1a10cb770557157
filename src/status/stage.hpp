// Stage: the names that the metrics, the header Server-Timing and the line for a slow request share. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace whitewater::status {

// The stages of one write through a member. The server takes a timestamp at each; each is a label of one histogram.
enum class Stage : std::uint8_t {
  accept,     // first byte of the request to parsed
  queue,      // parsed to handed to the core
  log_write,  // handed to the log to durable here
  replicate,  // sent to the first acknowledgement that completes a quorum
  commit,     // handed to the core to committed
  apply,      // committed to applied
  reply,      // applied to the answer's last byte handed to the socket
};
inline constexpr std::size_t stage_count = 7;
[[nodiscard]] std::string_view describe(Stage stage);

}  // namespace whitewater::status
