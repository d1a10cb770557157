// The reactor, and the types of every coroutine on it. One io_context(1) for each thread, no strands; the concrete executor
// type instead of any_io_executor halves the cost of a post. Nothing here depends on Asio's backend: the executable that links
// net/backend chooses it. Does not own an io_context: the executable's main function does.
#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "base/error.hpp"
#include "base/time.hpp"

namespace whitewater::net {

namespace asio = boost::asio;
using boost::system::error_code;

using IoContext = asio::io_context;
using Executor = IoContext::executor_type;
template <class T>
using Awaitable = asio::awaitable<T, Executor>;
using UseAwaitable = asio::use_awaitable_t<Executor>;
inline constexpr UseAwaitable use_awaitable{};
// For operations whose error is looked at instead of thrown: `auto [error, size] = co_await op(as_result)`.
inline constexpr asio::as_tuple_t<UseAwaitable> as_result{use_awaitable};

using Tcp = asio::ip::tcp;
using Endpoint = Tcp::endpoint;

// "io_uring" or "epoll": what was linked in.
[[nodiscard]] std::string_view reactor_name();

// For a further thread. Rings count as locked memory, of which a user may have 8 MiB, so this one has a sixteenth of
// Asio's size. Throws boost::system::system_error when the kernel refuses it.
[[nodiscard]] std::unique_ptr<IoContext> make_small_reactor();

// For an object that belongs to the thread of this reactor. ARCHITECTURE.md lists the threads.
inline void assert_thread(const Executor& owner) {
  WW_ASSERT_MSG(owner.running_in_this_thread(), "an object is used on the thread that owns it");
}

// CLOCK_BOOTTIME: it goes on while the machine is suspended, which leases depend on.
[[nodiscard]] base::Instant now();

// Suspends for `duration`; throws operation_aborted when the coroutine is cancelled.
Awaitable<void> sleep_for(base::Duration duration);
// For work that recurs while a member is idle. Every wake-up costs far more than such work, so these sleeps end at whole
// multiples of their interval, and those of 100, 200 and 500 ms wake the thread together. A sleep may be shorter, or an
// eighth longer.
[[nodiscard]] base::Duration until_aligned(base::Duration interval);
Awaitable<void> sleep_aligned(base::Duration interval);
// The multiples count from here. For a heartbeat, which wakes the thread anyway.
void align_to_now();

// "10.0.0.1:8090", "[::1]:8090".
[[nodiscard]] std::string describe(const Endpoint& endpoint);

// True for the error that a cancelled operation ends with.
[[nodiscard]] inline bool is_cancelled(const error_code& error) { return error == asio::error::operation_aborted; }
// Ends a coroutine as a cancelled wait would.
[[noreturn]] void throw_cancelled();

}  // namespace whitewater::net
