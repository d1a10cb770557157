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

// Linux has a priority for each thread. The lowest would not do: the work takes locks that the reactor needs.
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

WorkerThread::~WorkerThread() {
  if (thread_) thread_->join();
}

Awaitable<void> WorkerThread::run(std::function<void()> work) {
  // Shared, because the waiting coroutine may be cancelled while the work goes on.
  struct Finished {
    explicit Finished(const Executor& executor) : event(executor) {}
    Event event;
    std::exception_ptr failure;
  };
  const Executor executor = co_await asio::this_coro::executor;
  const auto finished = std::make_shared<Finished>(executor);
  if (!thread_ && priority_ == Priority::low) asio::post(started(thread_, name_), lower_own_priority);
  // The work guard keeps the reactor running until the work is back.
  asio::post(started(thread_, name_),
             [executor, finished, work = std::move(work), running = asio::make_work_guard(executor)] {
               try {
                 work();
               } catch (...) {
                 finished->failure = std::current_exception();
               }
               asio::post(executor, [finished] { finished->event.notify(); });
             });
  co_await finished->event.wait();
  if (finished->failure) std::rethrow_exception(finished->failure);
}

}  // namespace whitewater::net
