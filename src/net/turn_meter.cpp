#include "net/turn_meter.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ctime>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration meter_interval = base::milliseconds(10);
constexpr base::Duration idle_interval = base::milliseconds(100);
// If the thread has used at least this much CPU time since the last measurement, TurnMeter measures again after the
// very next event loop iteration instead of sleeping. That keeps consecutive long iterations from being counted as one.
constexpr base::Duration busy_time_min = base::milliseconds(1);

}  // namespace

base::Duration thread_cpu_time() {
  timespec time{};
  const int failed = ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  WW_ASSERT(failed == 0);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

Awaitable<void> TurnMeter::run() {
  // Skip the current event loop iteration, because it still contains the start-up work of the meter's owner.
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
    // After the long sleep of an idle thread, `turn` may be the sum of many short event loop iterations. A long
    // iteration that was running when the timer expired would have delayed this wake-up, so the delay is used to cap
    // `turn`.
    const base::Duration delay = std::max(ended - began - pause, base::Duration(0));
    longest_ = std::max(longest_, is_idle ? std::min(turn, meter_interval + delay) : turn);
  }
}

}  // namespace whitewater::net
