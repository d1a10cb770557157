// Work on a WorkerThread leaves the reactor free, and never outlives what it refers to.
#include "net/worker_thread.hpp"

#include <atomic>
#include <stdexcept>
#include <thread>

#include "net/reactor_fixture.hpp"

using namespace whitewater;
using namespace whitewater::net;

namespace {

Awaitable<void> work_until(WorkerThread* worker, const std::atomic<bool>* may_end, std::atomic<bool>* has_ended) {
  co_await worker->run([may_end, has_ended] {
    for (int tries = 0; tries < 1000 && !*may_end; ++tries) std::this_thread::sleep_for(std::chrono::milliseconds(5));
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    *has_ended = true;
  });
}

}  // namespace

TEST_CASE("the reactor goes on beside a worker thread, whose end waits for the work of a cancelled call") {
  fixture::run_on_reactor([](Executor executor) -> Awaitable<void> {
    std::atomic<bool> may_end = false;
    std::atomic<bool> has_ended = false;
    {
      WorkerThread worker("test");
      TaskGroup group(executor);
      group.spawn(work_until(&worker, &may_end, &has_ended));
      co_await sleep_for(base::milliseconds(10));
      group.cancel();
      co_await group.join();
      CHECK_FALSE(has_ended.load());
      may_end = true;
    }
    CHECK(has_ended.load());
  });
}

TEST_CASE("what the work on a worker thread throws reaches its caller") {
  CHECK_THROWS_WITH(fixture::run_on_reactor([](Executor) -> Awaitable<void> {
                      WorkerThread worker("test");
                      co_await worker.run([] { throw std::runtime_error("no disk"); });
                    }),
                    "no disk");
}
