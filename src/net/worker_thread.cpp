#include "net/worker_thread.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>

#include "net/event.hpp"

namespace whitewater::net {
namespace {

// Lowers the priority of the calling thread only; Linux keeps a nice value per thread. It avoids the lowest priority,
// because the thread takes locks that the reactor also needs.
void lower_own_priority() {
  constexpr int niceness = 10;
  const int of_process = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  (void)::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), of_process + niceness);
}

}  // namespace

asio::thread_pool& started(std::optional<asio::thread_pool>& thread, const char* name) {
  if (!thread) asio::post(thread.emplace(1), [name] { ::pthread_setname_np(::pthread_self(), name); });
  return *thread;
}

Awaitable<void> WorkerThread::run_to_end(std::function<void()> work, std::function<void()> on_cancel) {
  const Executor executor = co_await asio::this_coro::executor;
  const auto state = co_await asio::this_coro::cancellation_state;
  const bool throws = co_await asio::this_coro::throw_if_cancelled();
  co_await asio::this_coro::throw_if_cancelled(false);
  Event ended(executor);
  std::exception_ptr failure;
  if (!thread_ && priority_ == Priority::low) asio::post(started(thread_, name_), lower_own_priority);
  // The work guard keeps the reactor running until the worker thread has posted the completion.
  asio::post(started(thread_, name_), [&, executor, running = asio::make_work_guard(executor)] {
    try {
      work();
    } catch (...) {
      failure = std::current_exception();
    }
    asio::post(executor, [&ended] { ended.notify(); });
  });
  while (!co_await ended.wait_no_throw()) {
    if (on_cancel) on_cancel();
  }
  co_await asio::this_coro::throw_if_cancelled(throws);
  if (state.cancelled() != asio::cancellation_type::none) throw_cancelled();
  if (failure) std::rethrow_exception(failure);
}

}  // namespace whitewater::net
