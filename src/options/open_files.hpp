// How a member divides the files that it may have open. A store that cannot open a file ends the member, so connections must never
// take the last ones. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

namespace whitewater::options {

struct FileBudget {
  std::uint64_t client_connections = 0;
  std::uint64_t silent_connections = 0;  // those that have not shown their protocol yet
  std::uint64_t store_files = 0;         // of each store; there are two while a snapshot is installed
  // Accepting slows down at this descriptor. It bounds what no count covers, such as refused connections that are being closed.
  std::uint64_t last_descriptor = 0;
};

// The rest is for the log's segments, the members' connections, probes, and the event loops.
[[nodiscard]] constexpr FileBudget share_open_files(std::uint64_t open_files) {
  const std::uint64_t kept = std::min<std::uint64_t>(open_files / 8 * 3, 1024);
  return {.client_connections = open_files - kept,
          .silent_connections = std::max<std::uint64_t>(open_files / 16, 8),
          .store_files = std::clamp<std::uint64_t>(open_files / 16, 20, 256),
          .last_descriptor = open_files - kept / 3};
}

}  // namespace whitewater::options
