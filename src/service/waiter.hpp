// Waiter: is told the outcome of a request to the replica, without a coroutine. It may be destroyed at any time, and is
// then told nothing. The replica's thread.
#pragma once

#include <string_view>
#include <utility>

namespace whitewater::service {

// What a waiter will read, so that the store can prefetch it with what others will.
struct Prefetch {
  std::string_view key;   // empty: none, or many
  bool has_value = true;  // false: another thread reads the value
};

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

  [[nodiscard]] virtual Prefetch prefetch() const { return {}; }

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
