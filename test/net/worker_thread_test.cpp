// Work on a WorkerThread leaves the reactor free, and never outlives what it refers to.
#include "net/worker_thread.hpp"

#include <atomic>
#include <stdexcept>
#include <thread>

#include "net/reactor_fixture.hpp"

using namespace whitewater;
using namespace whitewater::net;

namespace {

Awaitable<void> work_until(WorkerThread* worker, std::atomic<bool>* may_end, std::atomic<bool>* has_ended) {
  co_await worker->run(
      [may_end, has_ended] {
        for (int tries = 0; tries < 1000 && !*may_end; ++tries)
          std::this_thread::sleep_for(std::chrono::milliseconds(5));
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
        *has_ended = may_end->load();
      },
      [may_end] { *may_end = true; });
  FAIL_CHECK("a cancelled call has returned");
}

}  // namespace

TEST_CASE("S124: a cancelled call tells its work to stop, and waits for its end while the reactor goes on") {
  fixture::run_on_reactor([](Executor executor) -> Awaitable<void> {
    std::atomic<bool> may_end = false;
    std::atomic<bool> has_ended = false;
    WorkerThread worker("test");
    TaskGroup group(executor);
    group.spawn(work_until(&worker, &may_end, &has_ended));
    co_await sleep_for(base::milliseconds(10));
    group.cancel();
    co_await group.join();
    CHECK(has_ended.load());
  });
}

TEST_CASE("what the work on a worker thread returns or throws reaches its caller") {
  CHECK_THROWS_WITH(fixture::run_on_reactor([](Executor) -> Awaitable<void> {
                      WorkerThread worker("test");
                      const auto seven = co_await worker.run([] { return std::make_unique<int>(7); });
                      CHECK(*seven == 7);
                      co_await worker.run([] { throw std::runtime_error("no disk"); });
                    }),
                    "no disk");
}
