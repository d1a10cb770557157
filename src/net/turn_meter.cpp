#include "net/turn_meter.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ctime>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration meter_interval = base::milliseconds(10);
constexpr base::Duration idle_interval = base::milliseconds(100);
// TurnMeter normally sleeps between two readings of the thread's CPU clock. Several long event loop iterations could
// run during one sleep, and would look like a single one. So once it measures at least this much CPU time, it reads the
// clock again after the very next iteration.
constexpr base::Duration busy_time_min = base::milliseconds(1);

}  // namespace

base::Duration thread_cpu_time() {
  timespec time{};
  const int failed = ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  WW_ASSERT(failed == 0);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

Awaitable<void> TurnMeter::run() {
  // Start measuring only in the next event loop iteration. The current one includes the server's start-up work, which
  // should not count.
  co_await asio::post(use_awaitable);
  base::Duration before = thread_cpu_time();
  base::Instant busy_at = now();
  for (base::Duration turn{0};; before += turn) {
    const base::Instant began = now();
    const bool is_idle = began - busy_at > idle_interval;
    const base::Duration pause = until_aligned(is_idle ? idle_interval : meter_interval);
    if (!is_idle && turn >= busy_time_min) {
      co_await asio::post(use_awaitable);
    } else {
      co_await sleep_for(pause);
    }
    turn = thread_cpu_time() - before;
    const base::Instant ended = now();
    if (turn >= busy_time_min && 2 * turn >= ended - began) busy_at = ended;
    // `turn` is the CPU time used since the last measurement. An idle thread is measured rarely, so `turn` may add up
    // many short event loop iterations. A really long iteration would also have made this timer fire late, so for an
    // idle thread `turn` counts only as far as the timer's `delay` confirms it.
    const base::Duration delay = std::max(ended - began - pause, base::Duration(0));
    longest_ = std::max(longest_, is_idle ? std::min(turn, meter_interval + delay) : turn);
  }
}

}  // namespace whitewater::net
