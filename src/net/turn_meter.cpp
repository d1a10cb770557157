#include "net/turn_meter.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ctime>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration meter_interval = base::milliseconds(10);
constexpr base::Duration idle_interval = base::milliseconds(100);
// If the thread has used this much CPU time since the last sample, TurnMeter samples again after the next event loop
// iteration. Sleeping as usual would merge several long iterations into one sample.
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
    // Estimate the longest event loop iteration from `turn`, the CPU time since the last sample. An idle thread is
    // sampled rarely, so `turn` may be the sum of many short iterations. One long iteration would also have delayed the
    // timer, so cap the estimate using `delay`.
    const base::Duration delay = std::max(ended - began - pause, base::Duration(0));
    longest_ = std::max(longest_, is_idle ? std::min(turn, meter_interval + delay) : turn);
  }
}

}  // namespace whitewater::net
