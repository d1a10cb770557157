// Waiter: is told the outcome of a request to the replica, without a coroutine. It may be destroyed at any time, and is
// then told nothing. The replica's thread.
#pragma once

#include <string_view>
#include <utility>

#include "kv/store.hpp"

namespace whitewater::service {

template <class Outcome>
class Waiter {
 public:
  Waiter() = default;
  virtual ~Waiter() { leave(); }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;

  // At most once, perhaps before the request has returned. It may read the store and destroy the waiter. It must not make
  // another request, because the replica is in the middle of its work.
  virtual void on_outcome(Outcome&& outcome) = 0;

  // The key that on_outcome() will read, so that the store can prefetch it with others. Empty: none, or many.
  [[nodiscard]] virtual std::string_view key_to_read() const { return {}; }
  [[nodiscard]] virtual kv::Reader reader() const { return kv::Reader::this_thread; }

  // For whoever keeps waiters: `place` points to this one until it leaves.
  void wait_in(Waiter*& place) {
    place = this;
    place_ = &place;
  }
  void leave() {
    if (place_ != nullptr) *std::exchange(place_, nullptr) = nullptr;
  }

 private:
  Waiter** place_ = nullptr;
};

}  // namespace whitewater::service
