// Waiters: coroutines that each wait for a number to be reached, or for any change. Reactor thread; outlives them.
#pragma once

#include <boost/asio/this_coro.hpp>
#include <cstdint>
#include <map>

#include "net/event.hpp"

namespace whitewater::standby {

class Waiters {
 public:
  static constexpr std::int64_t any_change = INT64_MAX;

  // Returns at the deadline at the latest. The caller looks again at what it waits for.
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
