// Completion: the handler of an asynchronous operation without its type. It lets sockets and timers start their operations in
// net/backend, the only code that is compiled for each of Asio's backends. It keeps the handler's cancellation slot, and drops its
// executor: a handler here always belongs to the thread of its socket or timer. That makes it cheaper than any_completion_handler.
#pragma once

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/async_result.hpp>
#include <memory>
#include <utility>

#include "net/reactor.hpp"

namespace whitewater::net {

template <class... Results>
class Completion {
 public:
  using cancellation_slot_type = asio::cancellation_slot;

  template <class Handler>
  explicit Completion(Handler handler)
      : slot_(asio::get_associated_cancellation_slot(handler)),
        held_(std::make_unique<HeldAs<Handler>>(std::move(handler))) {}

  [[nodiscard]] cancellation_slot_type get_cancellation_slot() const noexcept { return slot_; }
  // Once.
  void operator()(Results... results) {
    const std::unique_ptr<Held> held = std::move(held_);
    held->call(std::move(results)...);
  }

 private:
  struct Held {
    virtual ~Held() = default;
    virtual void call(Results... results) = 0;
  };
  template <class Handler>
  struct HeldAs final : Held {
    explicit HeldAs(Handler given) : handler(std::move(given)) {}
    void call(Results... results) override { std::move(handler)(std::move(results)...); }
    Handler handler;
  };

  cancellation_slot_type slot_;
  std::unique_ptr<Held> held_;
};

// The operation that `start(Completion<Results...>)` begins, for any completion token.
template <class... Results, class Token, class Start>
auto initiate(Token&& token, Start start) {  // NOLINT(cppcoreguidelines-missing-std-forward): Asio takes an lvalue
  return asio::async_initiate<Token, void(Results...)>(
      [start = std::move(start)](auto handler) { start(Completion<Results...>(std::move(handler))); }, token);
}

}  // namespace whitewater::net
