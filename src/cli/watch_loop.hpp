// Carries out a WatchFsm: one connection after the other, as long as the watch goes on. Blocks the calling thread.
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "cli/command.hpp"
#include "cli/stop.hpp"
#include "cli/watch_fsm.hpp"

namespace whitewater::cli {

// What the owner of a watch asks of it, from another thread. Notify the wakeup after asking for progress.
struct WatchControl {
  Stop stop;
  std::atomic<bool> wants_progress = false;
};

struct WatchEnd {
  bool is_stopped = false;  // by the control or the receiver
  std::string problem;      // why the cluster has ended the watch
};

using OnWatchResponse = std::function<bool(const etcdserverpb::WatchResponse&)>;

// Gives each response that is to be shown to `on_response`, until that returns false. Between members it waits, longer from
// time to time, and says on stderr why.
[[nodiscard]] WatchEnd run_watch(const client::Target& target, WatchRange range, WatchControl& control,
                                 const OnWatchResponse& on_response);

}  // namespace whitewater::cli
