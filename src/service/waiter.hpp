// Waiter: is told the outcome of a request to the replica, without a coroutine. It may be destroyed at any time, and is
// then told nothing. The replica's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/flow.hpp"

namespace whitewater::service {

// What a waiter will read, so that the store can prefetch it with what others will.
struct Prefetch {
  std::string_view key;   // empty: none, or many
  bool has_value = true;  // false: another thread reads the value
};

// A request that waits for its turn. Destroying it takes it out of its queue.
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

  // At most once, perhaps before the request has returned. It may read the store and destroy the waiter. It must not make
  // another request, because the replica is in the middle of its work.
  virtual void on_outcome(Outcome&& outcome) = 0;

  [[nodiscard]] virtual Prefetch prefetch() const { return {}; }
  // Whose turn the request takes. The member's own requests wait for none.
  [[nodiscard]] virtual base::Flow flow() const { return {}; }
  // After a refusal its client asks another member.
  [[nodiscard]] virtual bool is_repeated() const { return false; }

  // For whoever keeps waiters: `place` points to this one until it leaves. If it is destroyed before, it adds `ticket` to `abandoned`.
  void wait_in(Waiter*& place, std::vector<std::uint64_t>* abandoned = nullptr, std::uint64_t ticket = 0) {
    place = this;
    place_ = &place;
    abandoned_ = abandoned;
    ticket_ = ticket;
  }
  void leave() {
    if (place_ != nullptr) *std::exchange(place_, nullptr) = nullptr;
  }
  // For whoever queues requests: the waiter owns its own, so one that is given up holds no memory.
  void set_queued(std::unique_ptr<QueuedRequest> request) { queued_ = std::move(request); }

 private:
  Waiter** place_ = nullptr;
  std::vector<std::uint64_t>* abandoned_ = nullptr;
  std::uint64_t ticket_ = 0;
  std::unique_ptr<QueuedRequest> queued_;
};

}  // namespace whitewater::service
