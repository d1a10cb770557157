// WatchCounts holds the counters behind a member's watch metrics. It is plain data.
#pragma once

#include <cstddef>
#include <cstdint>

namespace whitewater::watch {

struct WatchCounts {
  std::size_t clients = 0;  // The number of open watch streams.
  std::size_t watches = 0;
  std::size_t behind = 0;    // The number of watches that are still catching up on past revisions.
  std::uint64_t events = 0;  // The total number of events that have been produced for clients.
};

}  // namespace whitewater::watch
