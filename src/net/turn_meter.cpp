#include "net/turn_meter.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <ctime>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration meter_interval = base::milliseconds(10);
// After so much work the very next turn is measured, so that a run of long turns is not added up.
constexpr base::Duration busy_time_min = base::milliseconds(1);

}  // namespace

base::Duration thread_cpu_time() {
  timespec time{};
  const int failed = ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  WW_ASSERT(failed == 0);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

Awaitable<void> TurnMeter::run() {
  // The turn that starts the meter still belongs to the start of its owner.
  co_await asio::post(use_awaitable);
  base::Duration before = thread_cpu_time();
  for (base::Duration turn{0};; before += turn) {
    if (turn >= busy_time_min) {
      co_await asio::post(use_awaitable);
    } else {
      co_await sleep_for(meter_interval);
    }
    turn = thread_cpu_time() - before;
    longest_ = std::max(longest_, turn);
  }
}

}  // namespace whitewater::net
