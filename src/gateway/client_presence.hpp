// For calls that may wait without a limit, over a protocol that does not tell when a client has gone.
#pragma once

#include <boost/system/system_error.hpp>
#include <optional>
#include <utility>

#include "net/task_group.hpp"

namespace whitewater::gateway {

// Returns when the client of this socket has ended its connection. Never without a socket: HTTP/2 cancels its calls itself.
net::Awaitable<void> wait_until_gone(int connection);

// Runs `call`, and cancels it when the client has gone; then this throws operation_aborted.
template <class T>
net::Awaitable<T> while_connected(int connection, net::Awaitable<T> call) {
  net::TaskGroup tasks(co_await boost::asio::this_coro::executor);
  std::optional<T> answer;
  const auto answered = [&](net::Awaitable<T> running) -> net::Awaitable<void> {
    answer = co_await std::move(running);
    tasks.cancel();
  };
  const auto gone = [&]() -> net::Awaitable<void> {
    co_await wait_until_gone(connection);
    tasks.cancel();
  };
  tasks.spawn(answered(std::move(call)));
  tasks.spawn(gone());
  co_await tasks.join();
  if (!answer) throw boost::system::system_error(boost::asio::error::operation_aborted);
  co_return std::move(*answer);
}

}  // namespace whitewater::gateway
