// How a command that runs for long is told to stop: by another thread, or by SIGINT and SIGTERM, so that it can give
// back what it holds and leaves nothing half-done.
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

  // From any thread, and from a signal handler.
  void request();
  // Until the wakeup is notified, or the time is over.
  void wait(std::chrono::nanoseconds time) const;
};

// While it lives, SIGINT and SIGTERM request the stop. There is one at a time.
class SignalStop {
 public:
  enum class Second : std::uint8_t { is_ignored, ends_process };  // what a second signal does
  SignalStop(Stop& stop, Second second);
  ~SignalStop();
  SignalStop(const SignalStop&) = delete;
  SignalStop& operator=(const SignalStop&) = delete;

 private:
  struct sigaction interrupt_before_{};
  struct sigaction terminate_before_{};
};

}  // namespace whitewater::cli
