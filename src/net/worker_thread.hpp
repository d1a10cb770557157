// WorkerThread runs work that blocks on disk I/O outside the reactor's thread, one job at a time. The thread starts
// with the first job. Call the class on the reactor's thread.
//
// run() never returns before its job has finished, even if the caller is cancelled. The job may therefore use the
// caller's local variables, such as a view of the store, and those are destroyed on the reactor's thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <optional>

#include "net/reactor.hpp"

namespace whitewater::net {

class WorkerThread {
 public:
  // With `low` priority, the threads that serve requests take precedence when the CPU cores are all busy.
  enum class Priority : std::uint8_t { normal, low };

  // `name` is the thread name that `top -H` shows. It must be a string literal of at most 15 characters.
  explicit WorkerThread(const char* name, Priority priority = Priority::normal) : name_(name), priority_(priority) {}
  WorkerThread(const WorkerThread&) = delete;
  WorkerThread& operator=(const WorkerThread&) = delete;

  // Runs `work` on the worker thread and returns its result or rethrows its exception. If the caller is cancelled,
  // run() calls `on_cancel`, which can signal long work to stop. It then waits for the work without blocking the
  // reactor, and throws operation_aborted.
  template <class Work, class Result = std::invoke_result_t<Work&>>
  Awaitable<Result> run(Work work, std::function<void()> on_cancel = {}) {
    if constexpr (std::is_void_v<Result>) {
      co_await run_to_end(std::ref(work), std::move(on_cancel));
    } else {
      std::optional<Result> result;
      co_await run_to_end([&] { result.emplace(work()); }, std::move(on_cancel));
      co_return std::move(*result);
    }
  }

 private:
  Awaitable<void> run_to_end(std::function<void()> work, std::function<void()> on_cancel);

  const char* name_;
  Priority priority_;
  std::optional<asio::thread_pool> thread_;
};

// Returns the pool in `thread`. If there is none yet, it first starts a pool with one thread named `name`.
asio::thread_pool& started(std::optional<asio::thread_pool>& thread, const char* name);

}  // namespace whitewater::net
