// Awaited is a Waiter that lets a coroutine co_await the outcome of a request to the replica. It lives in that
// coroutine's frame, and is used on the replica's thread.
#pragma once

#include <optional>
#include <utility>

#include "net/event.hpp"
#include "service/waiter.hpp"

namespace whitewater::service {

template <class Outcome>
class Awaited final : public Waiter<Outcome> {
 public:
  explicit Awaited(net::Executor executor, base::Flow flow = {}) : event_(std::move(executor)), flow_(flow) {}

  [[nodiscard]] bool is_there() const { return outcome_.has_value(); }
  net::Awaitable<Outcome> take() {
    if (!outcome_) co_await event_.next();
    co_return std::move(*outcome_);
  }

 private:
  [[nodiscard]] base::Flow flow() const override { return flow_; }
  void on_outcome(Outcome&& outcome) override {
    outcome_.emplace(std::move(outcome));
    event_.notify();
  }

  net::Event event_;
  base::Flow flow_;
  std::optional<Outcome> outcome_;
};

}  // namespace whitewater::service
