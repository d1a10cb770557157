// WaitingCalls: those who wait for the outcome of a request, found by its ticket. Tickets ascend, and requests end in about
// that order, so a queue finds them. One thread.
#pragma once

#include <deque>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "replica/replica.hpp"
#include "service/waiter.hpp"

namespace whitewater::runtime {

template <class Outcome>
class WaitingCalls {
 public:
  using Waiter = service::Waiter<Outcome>;

  // `abandoned` outlives it, and collects the tickets whose waiters are destroyed before their outcome. It may be null.
  explicit WaitingCalls(std::vector<replica::Ticket>* abandoned = nullptr) : abandoned_(abandoned) {}
  ~WaitingCalls() {
    for (Waiter* waiter : places_) {
      if (waiter != nullptr) waiter->leave();
    }
  }
  WaitingCalls(const WaitingCalls&) = delete;
  WaitingCalls& operator=(const WaitingCalls&) = delete;

  void add(replica::Ticket ticket, Waiter& waiter) {
    for (; !places_.empty() && places_.front() == nullptr; ++first_) places_.pop_front();
    if (places_.empty()) first_ = ticket;
    WW_ASSERT(ticket >= first_ + places_.size());
    while (first_ + places_.size() <= ticket) places_.push_back(nullptr);
    waiter.wait_in(places_.back(), abandoned_, ticket);
  }

  // Null if nobody waits for this ticket any more.
  [[nodiscard]] Waiter* find(replica::Ticket ticket) const {
    return ticket >= first_ && ticket - first_ < places_.size() ? places_[ticket - first_] : nullptr;
  }

  // Does nothing if nobody waits for this ticket any more.
  void finish(replica::Ticket ticket, Outcome&& outcome) {
    Waiter* waiter = find(ticket);
    if (waiter == nullptr) return;
    waiter->leave();
    waiter->on_outcome(std::move(outcome));
  }

  // Finishes those of which Waiter::is_repeated() is true.
  void finish_repeated(const Outcome& outcome) {
    for (std::size_t i = 0; i < places_.size(); ++i) {
      if (places_[i] != nullptr && places_[i]->is_repeated()) finish(first_ + i, Outcome(outcome));
    }
  }

 private:
  std::vector<replica::Ticket>* abandoned_;
  replica::Ticket first_ = 0;   // of the first place
  std::deque<Waiter*> places_;  // a deque, because waiters point to their places
};

}  // namespace whitewater::runtime
