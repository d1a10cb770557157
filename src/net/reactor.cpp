#include "net/reactor.hpp"

#include <boost/asio/this_coro.hpp>
#include <boost/system/system_error.hpp>
#include <ctime>

#include "base/assert.hpp"
#include "net/timer.hpp"

namespace whitewater::net {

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

void throw_cancelled() { throw boost::system::system_error(asio::error::operation_aborted); }

std::string describe(const Endpoint& endpoint) {
  const auto address = endpoint.address().to_string();
  const auto port = std::to_string(endpoint.port());
  return endpoint.address().is_v6() ? "[" + address + "]:" + port : address + ":" + port;
}

}  // namespace whitewater::net
