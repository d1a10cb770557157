// Divides a member's open-file limit among its uses. The member exits if its store cannot open a file, so connections
// must never take the last file descriptors. This file does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>

namespace whitewater::options {

struct FileBudget {
  std::uint64_t client_connections = 0;
  std::uint64_t silent_connections = 0;  // The limit on connections whose protocol has not been detected yet.
  // The limit on open files for each store. There are two stores while a snapshot is being installed.
  std::uint64_t store_files = 0;
  // If an accepted socket gets this descriptor number or a higher one, the process is nearly out of files, and the
  // listener slows down. This bounds the descriptors that no other limit covers, such as those of rejected connections
  // that are being closed.
  std::uint64_t last_descriptor = 0;
};

// Divides the open-file limit among client connections and the store. The remaining descriptors are for log segments,
// peer connections, probes and the event loops.
[[nodiscard]] constexpr FileBudget share_open_files(std::uint64_t open_files) {
  const std::uint64_t kept = std::min<std::uint64_t>(open_files / 8 * 3, 1024);
  return {.client_connections = open_files - kept,
          .silent_connections = std::max<std::uint64_t>(open_files / 16, 8),
          .store_files = std::clamp<std::uint64_t>(open_files / 16, 20, 256),
          .last_descriptor = open_files - kept / 3};
}

}  // namespace whitewater::options
