#include "net/pacer.hpp"

#include <boost/asio/post.hpp>
#include <utility>

namespace whitewater::net {
namespace {

// Every step of another client's request may wait so long.
constexpr base::Duration paced_time_per_turn = base::milliseconds(1);

}  // namespace

struct Pacer::Queue {
  explicit Queue(Executor on) : executor(std::move(on)) {}
  Executor executor;
  boost::intrusive::list<Signal, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>> ready;
  bool is_posted = false;
};

Pacer::Pacer(Executor executor) : queue_(std::make_shared<Queue>(std::move(executor))) {}

void Pacer::add(Signal& signal) {
  if (!signal.is_linked()) queue_->ready.push_back(signal);
  if (!std::exchange(queue_->is_posted, true)) post_turn(queue_);
}

void Pacer::post_turn(std::shared_ptr<Queue> queue) {
  const Executor executor = queue->executor;
  asio::post(executor, [queue = std::move(queue)] {
    const base::Instant end = now() + paced_time_per_turn;
    while (!queue->ready.empty()) {
      Signal& signal = queue->ready.front();
      signal.unlink();
      signal.is_notified_ = false;
      signal.event_.resume_now();
      if (now() >= end) return post_turn(queue);
    }
    queue->is_posted = false;
  });
}

Pacer::Signal::Signal(Pacer& pacer) : pacer_(pacer), event_(pacer.queue_->executor) {}

void Pacer::Signal::notify() {
  is_notified_ = true;
  if (event_.has_waiter()) pacer_.add(*this);
}

Awaitable<void> Pacer::Signal::wait() {
  if (is_notified_) pacer_.add(*this);
  return event_.wait();
}

}  // namespace whitewater::net
