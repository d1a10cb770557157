// Waiters is a queue of coroutines, each of which waits until a number (such as a revision) is reached, or for any
// change. It is used on the reactor thread, and must outlive the waiting coroutines.
#pragma once

#include <boost/asio/this_coro.hpp>
#include <cstdint>
#include <map>

#include "net/event.hpp"

namespace whitewater::standby {

class Waiters {
 public:
  static constexpr std::int64_t any_change = INT64_MAX;

  // Waits until wake_upto() reaches `number` or the deadline passes. The caller must check its condition again
  // afterwards.
  net::Awaitable<void> wait(std::int64_t number, base::Instant deadline) {
    net::Event woken(co_await boost::asio::this_coro::executor);
    struct Place {
      Queue& queue;
      Queue::key_type key;
      ~Place() { queue.erase(key); }
    } const place{queue_, {number, ++arrivals_}};
    queue_.emplace(place.key, &woken);
    co_await woken.wait_for(deadline - net::now());
  }

  [[nodiscard]] bool is_empty() const { return queue_.empty(); }
  void wake_upto(std::int64_t number) {
    while (!queue_.empty() && queue_.begin()->first.first <= number) queue_.extract(queue_.begin()).mapped()->notify();
  }
  void wake_all() { wake_upto(any_change); }

 private:
  using Queue = std::map<std::pair<std::int64_t, std::uint64_t>, net::Event*>;
  Queue queue_;
  std::uint64_t arrivals_ = 0;
};

}  // namespace whitewater::standby
