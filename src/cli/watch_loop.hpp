// Does the I/O for a WatchFsm, and reconnects to the next endpoint whenever a connection ends. Blocks the calling
// thread.
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "cli/command.hpp"
#include "cli/stop.hpp"
#include "cli/watch_fsm.hpp"

namespace whitewater::cli {

// Lets another thread stop a running watch or request a progress notification. After setting `wants_progress`, call
// `stop.wakeup.notify()`.
struct WatchControl {
  Stop stop;
  std::atomic<bool> wants_progress = false;
};

struct WatchEnd {
  bool is_stopped = false;  // Whether the watch was stopped through WatchControl or by the response callback.
  std::string problem;      // Why the cluster cancelled the watch.
};

using OnWatchResponse = std::function<bool(const etcdserverpb::WatchResponse&)>;

// Runs a watch and passes each response to `on_response`, until that callback returns false or the watch ends. If no
// endpoint serves the watch, it prints the reason to stderr and retries with increasing backoff.
[[nodiscard]] WatchEnd run_watch(const client::Target& target, WatchRange range, WatchControl& control,
                                 const OnWatchResponse& on_response);

}  // namespace whitewater::cli
