// Time-outs for one-shot awaits (dial, handshake, sniff, exchange). Steady-state reads and writes use a Watchdog instead
// (net/watchdog.hpp): re-arming a timer for each of them costs more than the read itself. Asio's cancel_after is not used,
// because its timer depends on the backend.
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

// Cancels the operation that is bound to slot(): after `limit`, or when the awaiting coroutine is cancelled.
class TimeLimit {
 public:
  TimeLimit(const Executor& executor, base::Duration limit, asio::cancellation_slot of_coroutine);
  ~TimeLimit() { state_->has_ended = true; }

  [[nodiscard]] asio::cancellation_slot slot() const { return state_->signal.slot(); }
  [[nodiscard]] bool has_passed() const { return state_->has_passed; }

 private:
  // Shared with the timer's handler, which may be queued already when this object ends.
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

// A completion token for one operation: `auto [error, size] = co_await socket.async_read_some(buffer,
// within(seconds(5)))`. An operation that ran out of time ends with operation_aborted.
inline Within within(base::Duration limit) { return {limit}; }

// Runs `task` for at most `limit`: its result, or Errc::timed_out when it had to be cancelled and has ended. A
// cancellation from outside is passed into the task and comes out as operation_aborted.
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
  // A task may also return the error of its cancelled operation instead of throwing.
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
