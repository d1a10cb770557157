#include "net/timeout.hpp"

namespace whitewater::net {

TimeLimit::TimeLimit(const Executor& executor, base::Duration limit, asio::cancellation_slot of_coroutine)
    : timer_(executor) {
  if (of_coroutine.is_connected()) {
    of_coroutine.assign([state = state_](asio::cancellation_type type) {
      if (!state->has_ended) state->signal.emit(type);
    });
  }
  timer_.expires_after(limit);
  timer_.async_wait([state = state_](error_code /*cancelled*/) {
    if (state->has_ended) return;
    state->has_passed = true;
    state->signal.emit(asio::cancellation_type::terminal);
  });
}

}  // namespace whitewater::net
