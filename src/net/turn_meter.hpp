// TurnMeter: the longest turn of the reactor, in CPU time of its thread. A turn is everything that runs between two looks
// at the sockets and timers, be it one long handler or thousands of short ones: that is what a heartbeat waits for. Owned
// by the server; its reactor's thread.
//
// The meter takes its own turn every 10 ms and reads the thread's clock, so a request costs it nothing. Its value is an
// upper bound: it may include up to 10 ms of earlier turns, and the turn in which the meter's timer is delivered. A thread
// that mostly rests is looked at every 100 ms, so the first 90 ms of the turn that ends its rest may not be counted.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::net {

[[nodiscard]] base::Duration thread_cpu_time();

class TurnMeter {
 public:
  // Measures until cancelled.
  Awaitable<void> run();
  [[nodiscard]] base::Duration longest() const { return longest_; }

 private:
  base::Duration longest_{0};
};

}  // namespace whitewater::net
