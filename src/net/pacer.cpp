#include "net/pacer.hpp"

#include <boost/asio/post.hpp>
#include <utility>

namespace whitewater::net {
namespace {

// The total time for which a Pacer runs its queued coroutines in one event loop iteration. Each step of an unrelated
// request on the same thread may be delayed by this much.
constexpr base::Duration paced_time_per_turn = base::milliseconds(1);
constexpr base::Duration paced_time_per_flow = base::microseconds(200);

}  // namespace

struct Pacer::Queue {
  explicit Queue(Executor on) : executor(std::move(on)) {}
  Executor executor;
  base::FairQueue ready{paced_time_per_flow.count()};
  bool is_posted = false;
};

Pacer::Pacer(Executor executor) : queue_(std::make_shared<Queue>(std::move(executor))) {}

void Pacer::add(Signal& signal) {
  if (!signal.is_queued()) queue_->ready.push(signal.flow_, signal);
  if (!std::exchange(queue_->is_posted, true)) post_turn(queue_);
}

void Pacer::post_turn(std::shared_ptr<Queue> queue) {
  const Executor executor = queue->executor;
  asio::post(executor, [queue = std::move(queue)] {
    base::Instant began = now();
    const base::Instant end = began + paced_time_per_turn;
    while (auto* signal = static_cast<Signal*>(queue->ready.front())) {
      signal->dequeue();
      signal->is_notified_ = false;
      signal->event_.resume_now();
      const base::Instant ended = now();
      queue->ready.charge(static_cast<std::uint64_t>((ended - std::exchange(began, ended)).count()));
      if (ended >= end) return post_turn(queue);
    }
    queue->is_posted = false;
  });
}

Pacer::Signal::Signal(Pacer& pacer, base::Flow flow) : pacer_(pacer), flow_(flow), event_(pacer.queue_->executor) {}

void Pacer::Signal::notify() {
  is_notified_ = true;
  if (event_.has_waiter()) pacer_.add(*this);
}

Awaitable<void> Pacer::Signal::wait() {
  if (is_notified_) pacer_.add(*this);
  return event_.wait();
}

}  // namespace whitewater::net
