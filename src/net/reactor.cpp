#include "net/reactor.hpp"

#include <boost/asio/this_coro.hpp>
#include <boost/system/system_error.hpp>
#include <ctime>

#include "base/assert.hpp"
#include "net/timer.hpp"

namespace whitewater::net {
namespace {

thread_local base::Instant alignment;

}  // namespace

base::Instant now() {
  timespec time{};
  const int failed = ::clock_gettime(CLOCK_BOOTTIME, &time);
  WW_ASSERT(failed == 0);
  return {std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec)};
}

Awaitable<void> sleep_for(base::Duration duration) {
  const auto executor = co_await asio::this_coro::executor;
  Timer timer(executor);
  timer.expires_after(duration);
  co_await timer.async_wait(use_awaitable);
}

base::Duration until_aligned(base::Duration interval) {
  const base::Duration rest = interval - (now() - alignment) % interval;
  // The alignment has moved a little, and the work of this interval is done.
  return rest < interval / 8 ? rest + interval : rest;
}

void align_to_now() { alignment = now(); }

Awaitable<void> sleep_aligned(base::Duration interval) { return sleep_for(until_aligned(interval)); }

void throw_cancelled() { throw boost::system::system_error(asio::error::operation_aborted); }

std::string describe(const Endpoint& endpoint) {
  const auto address = endpoint.address().to_string();
  const auto port = std::to_string(endpoint.port());
  return endpoint.address().is_v6() ? "[" + address + "]:" + port : address + ":" + port;
}

}  // namespace whitewater::net
