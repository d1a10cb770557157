// WorkerThread: runs work that waits for a disk beside the reactor, one piece after the other. The thread begins with
// the first piece. Called on its reactor's thread.
//
// The one rule for cancelling: run() never returns before its work has ended. So the work may use the caller's locals, such as
// a view of the store, and they are destroyed on the reactor's thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <optional>

#include "net/reactor.hpp"

namespace whitewater::net {

class WorkerThread {
 public:
  enum class Priority : std::uint8_t { normal, low };  // low: requests go first where cores are short

  // `name` is what `top -H` shows: a literal of at most 15 characters.
  explicit WorkerThread(const char* name, Priority priority = Priority::normal) : name_(name), priority_(priority) {}
  WorkerThread(const WorkerThread&) = delete;
  WorkerThread& operator=(const WorkerThread&) = delete;

  // Returns what `work` returns, and throws what it throws. A cancelled call runs `on_cancel`, by which long work can be told to
  // stop. It then waits without blocking the reactor, and throws operation_aborted.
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

// Starts a pool of one thread under this name, unless it runs already.
asio::thread_pool& started(std::optional<asio::thread_pool>& thread, const char* name);

}  // namespace whitewater::net
