// UnaryCall: one call with one answer on its way through the dispatcher. It is served directly where it can be, and else by
// the coroutine of its method. It is counted however it ends: destroying it early cancels it. Owned by whoever waits for
// its outcome; the replica's thread.
#pragma once

#include "service/call/dispatcher.hpp"
#include "service/kv/direct_call.hpp"

namespace whitewater::service {

class UnaryCall final : public PendingCall, private DirectCall {
 public:
  // All outlive it.
  UnaryCall(Dispatcher& dispatcher, const api::Method& method, api::Request& request, CallContext& context,
            Listener& listener, kv::Reader reader = kv::Reader::this_thread);

  void begin() override;
  [[nodiscard]] bool is_done() const override { return outcome_.has_value(); }
  net::Awaitable<void> finish() override;
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override;
  using DirectCall::take_unread;

 private:
  void on_waited() override { listener_.on_ready(); }

  Dispatcher& dispatcher_;
  const api::Method& method_;
  api::Request& request_;
  CallContext& context_;
  Listener& listener_;
  CountedCall counted_;
  bool is_timed_ = false;
};

}  // namespace whitewater::service
