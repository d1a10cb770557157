// Runs a task until something else happens first: a deadline, or the end of a connection. Its reactor's thread.
#pragma once

#include <optional>
#include <utility>

#include "net/task_group.hpp"

namespace whitewater::net {
namespace detail {

template <class T>
Awaitable<void> run_racer(Awaitable<T> task, std::optional<T>* result, TaskGroup* tasks) {
  T value = co_await std::move(task);
  // A cancelled task may return an error instead of throwing.
  if (!tasks->is_cancelled()) result->emplace(std::move(value));
  tasks->cancel();
}

inline Awaitable<void> run_rival(Awaitable<void> rival, TaskGroup* tasks) {
  co_await std::move(rival);
  tasks->cancel();
}

}  // namespace detail

// Nothing when `rival` has returned first. Either way, the slower one is cancelled and has ended.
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
