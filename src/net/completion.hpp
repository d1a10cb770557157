// Completion is a type-erased completion handler for an asynchronous operation. Type erasure keeps the socket and timer
// code in net/backend, so only that folder is compiled for both io_uring and epoll.
//
// A Completion is cheaper than asio::any_completion_handler, because it stores the handler's cancellation slot but not
// its executor. A handler always runs on the thread of its socket or timer.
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
  // Invokes the handler. It may be called only once.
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

// Starts an asynchronous operation for any Asio completion token. It wraps the token's handler in a
// Completion<Results...> and passes that to `start`.
template <class... Results, class Token, class Start>
auto initiate(Token&& token, Start start) {  // NOLINT(cppcoreguidelines-missing-std-forward): Asio takes an lvalue
  return asio::async_initiate<Token, void(Results...)>(
      [start = std::move(start)](auto handler) { start(Completion<Results...>(std::move(handler))); }, token);
}

}  // namespace whitewater::net
