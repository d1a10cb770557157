// CoroutineCall: a unary call that a coroutine serves, as all but those of KV are. One that meets damage is refused: none
// of them reads a record after it has written. The replica's thread.
#pragma once

#include <optional>
#include <utility>

#include "service/call/boundary.hpp"
#include "service/damage.hpp"

namespace whitewater::service {

class CoroutineCall final : public PendingCall {
 public:
  explicit CoroutineCall(net::Awaitable<OutcomeOrRefusal> coroutine) : coroutine_(std::move(coroutine)) {}
  // A call that is refused before it reaches its method.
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
