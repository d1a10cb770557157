// CoroutineCall is a unary call that is served by a coroutine, as all unary calls outside the KV service are. It is
// used on the replica's thread.
//
// If the coroutine reads a damaged record, the call is refused, and the client may assume that it had no effect. That
// holds because none of these methods reads a record after it has written.
#pragma once

#include <optional>
#include <utility>

#include "service/call/boundary.hpp"
#include "service/damage.hpp"

namespace whitewater::service {

class CoroutineCall final : public PendingCall {
 public:
  explicit CoroutineCall(net::Awaitable<OutcomeOrRefusal> coroutine) : coroutine_(std::move(coroutine)) {}
  // Creates a call that has already failed with `refusal`, for a request that is refused before it reaches its handler.
  explicit CoroutineCall(api::Status refusal) : outcome_(std::move(refusal)) {}

  void begin(Listener& listener) override { listener.on_ready(); }
  [[nodiscard]] bool is_done() const override { return outcome_.has_value(); }
  net::Awaitable<void> finish() override {
    try {
      outcome_.emplace(co_await net::Awaitable<OutcomeOrRefusal>(std::move(coroutine_)));
    } catch (const kv::StoreDamage&) {
      outcome_.emplace(refuse_for_damage());
    }
  }
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override { return std::move(*outcome_); }

 private:
  net::Awaitable<OutcomeOrRefusal> coroutine_;
  std::optional<OutcomeOrRefusal> outcome_;
};

}  // namespace whitewater::service
