// Pacer: runs the steps of many coroutines for a bounded time in each turn of the reactor. Clients take turns by the time
// that their steps take. Posting alone does not bound a turn: the reactor runs everything that was posted before it looks at its
// sockets again. Owned by whoever owns the coroutines; its reactor's thread. It cannot shorten a step.
#pragma once

#include <memory>

#include "base/fair_queue.hpp"
#include "net/event.hpp"

namespace whitewater::net {

class Pacer {
 public:
  explicit Pacer(Executor executor);

  // Like an Event, but wait() always suspends, and returns in the pacer's time.
  class Signal : public base::FairQueue::Item {
   public:
    // `pacer` outlives it.
    explicit Signal(Pacer& pacer, base::Flow flow = {});
    void notify();
    // To be awaited at once.
    Awaitable<void> wait();

   private:
    friend class Pacer;
    Pacer& pacer_;
    base::Flow flow_;
    Event event_;
    bool is_notified_ = false;
  };

 private:
  struct Queue;
  void add(Signal& signal);
  static void post_turn(std::shared_ptr<Queue> queue);

  std::shared_ptr<Queue> queue_;  // a posted turn may outlive the pacer
};

}  // namespace whitewater::net
