// Lets another thread, SIGINT or SIGTERM ask a long-running command to stop. The command can then release what it holds
// and avoid leaving work half done.
#pragma once

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>

#include "client/wakeup.hpp"

namespace whitewater::cli {

struct Stop {
  client::Wakeup wakeup;
  std::atomic<bool> is_wanted = false;

  // Requests the stop and wakes the waiting thread. Safe to call from any thread and from a signal handler.
  void request();
  // Blocks until `wakeup` is notified or `time` has elapsed.
  void wait(std::chrono::nanoseconds time) const;
};

// While this object exists, SIGINT and SIGTERM call request() on the given Stop. Only one instance may exist at a time.
class SignalStop {
 public:
  // What happens when a second signal arrives.
  enum class Second : std::uint8_t { is_ignored, ends_process };
  SignalStop(Stop& stop, Second second);
  ~SignalStop();
  SignalStop(const SignalStop&) = delete;
  SignalStop& operator=(const SignalStop&) = delete;

 private:
  struct sigaction interrupt_before_{};
  struct sigaction terminate_before_{};
};

}  // namespace whitewater::cli
