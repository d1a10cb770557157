// race() runs a task until it finishes or another event happens first, such as a deadline or a closed connection. Use
// it on the reactor's thread.
#pragma once

#include <optional>
#include <utility>

#include "net/task_group.hpp"

namespace whitewater::net {
namespace detail {

template <class T>
Awaitable<void> run_racer(Awaitable<T> task, std::optional<T>* result, TaskGroup* tasks) {
  T value = co_await std::move(task);
  // Discard the result of a cancelled task, because such a task may return an error instead of throwing.
  if (!tasks->is_cancelled()) result->emplace(std::move(value));
  tasks->cancel();
}

inline Awaitable<void> run_rival(Awaitable<void> rival, TaskGroup* tasks) {
  co_await std::move(rival);
  tasks->cancel();
}

}  // namespace detail

// Runs `task` and `rival` concurrently. Returns the result of `task`, or nullopt if `rival` finishes first. In both
// cases the slower coroutine is cancelled and has finished before this function returns.
template <class T>
Awaitable<std::optional<T>> race(Awaitable<T> task, Awaitable<void> rival) {
  TaskGroup tasks(co_await asio::this_coro::executor);
  std::optional<T> result;
  tasks.spawn(detail::run_racer(std::move(task), &result, &tasks));
  tasks.spawn(detail::run_rival(std::move(rival), &tasks));
  co_await tasks.join();
  co_return result;
}

}  // namespace whitewater::net
