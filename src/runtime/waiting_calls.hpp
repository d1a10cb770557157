// WaitingCalls maps the ticket (sequence number) of each pending request to the waiter for its outcome. Tickets
// increase and requests finish in roughly that order, so a deque indexed by ticket is enough. The class is
// single-threaded.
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

  // If a caller stops waiting before its request has a result, the request's ticket (its sequence number) is appended
  // to `abandoned`. The pointer may be null, and otherwise must outlive this object.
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

  // Returns the waiter for `ticket`, or null if nobody waits for it any more.
  [[nodiscard]] Waiter* find(replica::Ticket ticket) const {
    return ticket >= first_ && ticket - first_ < places_.size() ? places_[ticket - first_] : nullptr;
  }

  // Delivers `outcome` to the waiter for `ticket`. Does nothing if nobody waits for it any more.
  void finish(replica::Ticket ticket, Outcome&& outcome) {
    Waiter* waiter = find(ticket);
    if (waiter == nullptr) return;
    waiter->leave();
    waiter->on_outcome(std::move(outcome));
  }

  // Delivers `outcome` to every waiter whose client retries at another member after a refusal (Waiter::is_repeated()).
  void finish_repeated(const Outcome& outcome) {
    for (std::size_t i = 0; i < places_.size(); ++i) {
      if (places_[i] != nullptr && places_[i]->is_repeated()) finish(first_ + i, Outcome(outcome));
    }
  }

 private:
  std::vector<replica::Ticket>* abandoned_;
  replica::Ticket first_ = 0;  // The sequence number of the request that `places_.front()` belongs to.
  // The callers that wait for a result, indexed by their request's sequence number minus `first_`. This is a deque
  // because each caller keeps a pointer to its element.
  std::deque<Waiter*> places_;
};

}  // namespace whitewater::runtime
