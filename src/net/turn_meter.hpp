// TurnMeter measures the longest iteration ("turn") of the event loop, in CPU time of the reactor's thread. A turn is
// everything that runs between two polls of the sockets and timers, whether that is one long handler or thousands of
// short ones. A heartbeat can be delayed by that long. The server owns the meter and runs it on its reactor's thread.
//
// The meter wakes up every 10 ms and reads the thread's CPU clock, so it adds no cost to a request. Its value is an
// upper bound: it may include up to 10 ms of earlier turns, and the turn in which the meter's timer fires. A mostly
// idle thread is sampled only every 100 ms, so up to 90 ms of the first busy turn may be missed.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::net {

[[nodiscard]] base::Duration thread_cpu_time();

class TurnMeter {
 public:
  // Keeps measuring the CPU time of the event loop's iterations and updates longest(), until the coroutine is
  // cancelled.
  Awaitable<void> run();
  [[nodiscard]] base::Duration longest() const { return longest_; }

 private:
  base::Duration longest_{0};
};

}  // namespace whitewater::net
