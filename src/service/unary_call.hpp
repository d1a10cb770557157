// UnaryCall: one call with one answer on its way through the dispatcher. It is served directly where it can be, and else by
// the coroutine of its method. It is counted however it ends: destroying it early cancels it. Owned by whoever waits for
// its outcome; the replica's thread.
#pragma once

#include "service/direct_call.hpp"
#include "service/dispatcher.hpp"

namespace whitewater::service {

class UnaryCall : private DirectCall {
 public:
  // All outlive it.
  UnaryCall(Dispatcher& dispatcher, const api::Method& method, api::Request& request, CallContext& context);

  // on_ready() follows, perhaps at once.
  void begin();
  // After on_ready(). Otherwise it needs finish().
  [[nodiscard]] bool is_done() const { return outcome_.has_value(); }
  net::Awaitable<void> finish();
  // Once done.
  [[nodiscard]] OutcomeOrRefusal&& take_outcome();

 protected:
  // Under the rules of Waiter::on_outcome, so finish() belongs into a later turn.
  virtual void on_ready() = 0;

 private:
  void on_waited() override { on_ready(); }

  Dispatcher& dispatcher_;
  const api::Method& method_;
  api::Request& request_;
  CallContext& context_;
  CountedCall counted_;
  bool is_timed_ = false;
};

}  // namespace whitewater::service
