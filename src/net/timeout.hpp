// This file provides timeouts for one-off operations, such as a dial, a handshake, protocol detection or a single
// request. Steady-state reads and writes use a Watchdog instead (net/watchdog.hpp), because re-arming a timer for each
// read costs more than the read itself. Asio's cancel_after is not used, because its timer type differs between
// io_uring and epoll.
#pragma once

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/system/system_error.hpp>
#include <memory>
#include <tuple>
#include <utility>

#include "net/timer.hpp"

namespace whitewater::net {

// TimeLimit cancels the operation that is bound to slot() when `limit` has elapsed, or when the awaiting coroutine is
// cancelled.
class TimeLimit {
 public:
  TimeLimit(const Executor& executor, base::Duration limit, asio::cancellation_slot of_coroutine);
  ~TimeLimit() { state_->has_ended = true; }

  [[nodiscard]] asio::cancellation_slot slot() const { return state_->signal.slot(); }
  [[nodiscard]] bool has_passed() const { return state_->has_passed; }

 private:
  // This state is shared with the timer's handler, which may already be queued when the TimeLimit is destroyed.
  struct State {
    asio::cancellation_signal signal;
    bool has_passed = false;
    bool has_ended = false;
  };
  std::shared_ptr<State> state_ = std::make_shared<State>();
  Timer timer_;
};

struct Within {
  base::Duration limit;
};

// Returns a completion token that puts a timeout on one operation. An operation that times out completes with
// operation_aborted. Example:
// `auto [error, size] = co_await socket.async_read_some(buffer, within(seconds(5)))`
inline Within within(base::Duration limit) { return {limit}; }

// Runs `task` and returns its result. If it takes longer than `limit`, the function cancels it, waits until it has
// finished, and returns Errc::timed_out. If the caller is cancelled, the cancellation is forwarded to the task, and the
// function throws operation_aborted.
template <class T>
Awaitable<base::Result<T>> with_timeout(Awaitable<base::Result<T>> task, base::Duration limit) {
  const auto executor = co_await asio::this_coro::executor;
  const auto state = co_await asio::this_coro::cancellation_state;
  const TimeLimit time(executor, limit, state.slot());
  base::Result<T> result = base::Errc::cancelled;
  try {
    result =
        co_await asio::co_spawn(executor, std::move(task), asio::bind_cancellation_slot(time.slot(), use_awaitable));
  } catch (const boost::system::system_error& failure) {
    if (!is_cancelled(failure.code())) throw;
    result = failure.code();
  }
  // If the task was cancelled, `result` now holds the cancellation error, whether the task threw it or returned it.
  if (result.has_value() || !is_cancelled(result.error())) co_return result;
  if (state.cancelled() != asio::cancellation_type::none) throw_cancelled();
  if (time.has_passed()) co_return base::Errc::timed_out;
  co_return result;
}

}  // namespace whitewater::net

template <class... Results>
class boost::asio::async_result<whitewater::net::Within, void(Results...)> {
 public:
  template <class Initiation, class... Arguments>
  static whitewater::net::Awaitable<std::tuple<Results...>> initiate(Initiation initiation,
                                                                     whitewater::net::Within within,
                                                                     Arguments... arguments) {
    const auto executor = co_await this_coro::executor;
    const auto state = co_await this_coro::cancellation_state;
    const whitewater::net::TimeLimit time(executor, within.limit, state.slot());
    auto token = bind_cancellation_slot(time.slot(), whitewater::net::as_result);
    co_return co_await async_initiate<decltype(token), void(Results...)>(std::move(initiation), token,
                                                                         std::move(arguments)...);
  }
};
