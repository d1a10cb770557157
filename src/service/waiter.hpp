// Waiter is a callback interface that receives the outcome of a request to the replica, without the cost of a
// coroutine. A waiter may be destroyed at any time, and is then not called. It is used on the replica's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/flow.hpp"

namespace whitewater::service {

// Describes the key that a waiter is going to read, so that the store can prefetch the keys of several waiters
// together.
struct Prefetch {
  std::string_view key;   // The key to prefetch. It is empty if the pending request reads no key or more than one.
  bool has_value = true;  // Whether to prefetch the value too. It is false if another thread will read the value.
};

// A request that waits in a scheduling queue. Destroying the object removes the request from the queue.
class QueuedRequest {
 public:
  virtual ~QueuedRequest() = default;
};

template <class Outcome>
class Waiter {
 public:
  Waiter() = default;
  virtual ~Waiter() {
    if (place_ != nullptr && abandoned_ != nullptr) abandoned_->push_back(ticket_);
    leave();
  }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;

  // Delivers the outcome. It is called at most once, possibly before the function that started the request has
  // returned. The implementation may read the store and destroy the waiter. It must not start another request, because
  // the replica is not reentrant.
  virtual void on_outcome(Outcome&& outcome) = 0;

  [[nodiscard]] virtual Prefetch prefetch() const { return {}; }
  // Returns the client and connection to which fair queueing charges the request. The default implementation returns an
  // empty Flow, which marks a request as the member's own. Such requests are never queued.
  [[nodiscard]] virtual base::Flow flow() const { return {}; }
  // Returns true if the client retries the request at another member when it is refused.
  [[nodiscard]] virtual bool is_repeated() const { return false; }

  // Registers this waiter with a container of waiters. `place` points to the waiter until leave() is called. If the
  // waiter is destroyed before that, it clears `place` and appends `ticket` to `abandoned`.
  void wait_in(Waiter*& place, std::vector<std::uint64_t>* abandoned = nullptr, std::uint64_t ticket = 0) {
    place = this;
    place_ = &place;
    abandoned_ = abandoned;
    ticket_ = ticket;
  }
  void leave() {
    if (place_ != nullptr) *std::exchange(place_, nullptr) = nullptr;
  }
  // A request queue calls this to give the waiter ownership of its queue entry. A cancelled request then frees its
  // memory at once.
  void set_queued(std::unique_ptr<QueuedRequest> request) { queued_ = std::move(request); }

 private:
  Waiter** place_ = nullptr;
  std::vector<std::uint64_t>* abandoned_ = nullptr;
  std::uint64_t ticket_ = 0;
  std::unique_ptr<QueuedRequest> queued_;
};

}  // namespace whitewater::service
