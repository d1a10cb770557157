#include "net/event.hpp"

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "base/assert.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {

Event::~Event() { WW_ASSERT_MSG(!waiter_, "an Event outlives the coroutine that waits for it"); }

void Event::start_wait(Handler handler) {
  WW_ASSERT_MSG(!waiter_, "one coroutine waits for an Event at a time");
  if (auto slot = asio::get_associated_cancellation_slot(handler); slot.is_connected()) {
    // The coroutine clears its slot before it goes on, so this is never called for a later wait.
    slot.assign([this](asio::cancellation_type) { complete(asio::error::operation_aborted); });
  }
  waiter_ = std::move(handler);
}

void Event::complete(error_code error) {
  if (!waiter_) return;
  // Posted, not called in place: whoever notifies or cancels is in the middle of its own work. In a lambda, because Asio
  // would find out the handler's own executor, at a third of the cost of a wake-up; there is but this one.
  asio::post(executor_, [waiter = std::exchange(waiter_, Handler()), error]() mutable { std::move(waiter)(error); });
}

void Event::notify() {
  if (waiter_) {
    complete({});
  } else {
    is_notified_ = true;
  }
}

void Event::resume_now() {
  if (waiter_) std::exchange(waiter_, Handler())(error_code());
}

Awaitable<bool> Event::wait_for(base::Duration limit) {
  if (std::exchange(is_notified_, false)) co_return true;
  // Without an exception for the time-out, which an idle member meets several times a second.
  const auto state = co_await asio::this_coro::cancellation_state;
  Within token = within(limit);
  const auto [error] = co_await asio::async_initiate<Within, void(error_code)>(Initiation{this}, token);
  if (error && state.cancelled() != asio::cancellation_type::none) throw_cancelled();
  co_return !error;
}

Awaitable<void> Event::wait() {
  if (!std::exchange(is_notified_, false)) co_await next();
}

Awaitable<bool> Event::wait_no_throw() {
  if (std::exchange(is_notified_, false)) co_return true;
  constexpr auto as_deferred_result = asio::as_tuple(asio::deferred);
  const auto [error] = co_await asio::async_initiate<decltype(as_deferred_result), void(error_code)>(
      Initiation{this}, as_deferred_result);
  co_return !error;
}

}  // namespace whitewater::net
