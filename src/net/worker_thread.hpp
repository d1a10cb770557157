// WorkerThread: runs work that waits for a disk beside the reactor, one piece after the other. The thread begins with
// the first piece. Called on its reactor's thread.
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
  // Waits for the work that it was given. So declare it after everything that the work refers to.
  ~WorkerThread();
  WorkerThread(const WorkerThread&) = delete;
  WorkerThread& operator=(const WorkerThread&) = delete;

  // Ends when `work` has, and throws what it threw. If the call is cancelled, the work goes on.
  Awaitable<void> run(std::function<void()> work);

 private:
  const char* name_;
  Priority priority_;
  std::optional<asio::thread_pool> thread_;
};

// Starts a pool of one thread under this name, unless it runs already.
asio::thread_pool& started(std::optional<asio::thread_pool>& thread, const char* name);

}  // namespace whitewater::net
