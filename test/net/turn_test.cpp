// Turns of the reactor: how they are measured, and how they are kept short.
#include <boost/asio/post.hpp>

#include "net/pacer.hpp"
#include "net/reactor_fixture.hpp"
#include "net/task_group.hpp"
#include "net/turn_meter.hpp"

namespace whitewater::net {
namespace {

void burn_cpu(base::Duration time) {
  for (const base::Duration end = thread_cpu_time() + time; thread_cpu_time() < end;) {
  }
}

Awaitable<void> take_paced_steps(Pacer* pacer, char name, std::string* order) {
  Pacer::Signal signal(*pacer);
  for (int step = 0; step < 2; ++step) {
    signal.notify();
    co_await signal.wait();
    burn_cpu(base::milliseconds(2));
    *order += name;
  }
}

TEST_CASE("many short handlers without a look at the sockets are one long turn") {
  fixture::run_on_reactor([](Executor executor) -> Awaitable<void> {
    TurnMeter meter;
    TaskGroup tasks(executor);
    tasks.spawn(meter.run());
    co_await sleep_for(base::milliseconds(1));
    for (int i = 0; i < 60; ++i) asio::post(executor, [] { burn_cpu(base::milliseconds(1)); });
    CHECK(co_await fixture::eventually([&] { return meter.longest() >= base::milliseconds(60); }));
    tasks.cancel();
    co_await tasks.join();
  });
}

TEST_CASE("S81: paced coroutines take turns, and other work runs between their long steps") {
  fixture::run_on_reactor([](Executor executor) -> Awaitable<void> {
    Pacer pacer(executor);
    TaskGroup tasks(executor);
    std::string order;
    for (const char name : {'a', 'b', 'c'}) tasks.spawn(take_paced_steps(&pacer, name, &order));
    for (int turn = 0; turn < 6; ++turn) {
      co_await asio::post(use_awaitable);
      order += '.';
    }
    co_await tasks.join();
    CHECK(order == "a.b.c.a.b.c.");
  });
}

}  // namespace
}  // namespace whitewater::net
