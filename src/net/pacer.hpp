// Pacer resumes many coroutines, but only for a bounded time in each iteration of the event loop. It shares that time
// fairly among clients, according to how long their coroutines run. Posting the coroutines would not bound an
// iteration, because the reactor runs everything that was posted before it polls its sockets again. Pacer cannot
// preempt a running coroutine. The owner of the coroutines owns the Pacer and uses it on its reactor's thread.
#pragma once

#include <memory>

#include "base/fair_queue.hpp"
#include "net/event.hpp"

namespace whitewater::net {

class Pacer {
 public:
  explicit Pacer(Executor executor);

  // A Signal works like an Event, but wait() always suspends and notify() only queues the waiting coroutine. The Pacer
  // resumes queued coroutines for a limited time in each event loop iteration.
  class Signal : public base::FairQueue::Item {
   public:
    // `pacer` must outlive the signal.
    explicit Signal(Pacer& pacer, base::Flow flow = {});
    void notify();
    // Waits until notify() has been called, and then for this coroutine's turn. Each event loop iteration resumes
    // notified coroutines for only a limited time, so the turn may come several iterations later. The result must be
    // awaited immediately.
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

  // The queue is shared with the posted handler that drains it, because that handler may outlive the pacer.
  std::shared_ptr<Queue> queue_;
};

}  // namespace whitewater::net
