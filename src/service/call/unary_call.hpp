// UnaryCall: the metrics of one call with one answer, around the call that serves it. It is counted however it ends.
// Owned by whoever waits for its outcome; the replica's thread.
#pragma once

#include <memory>
#include <utility>

#include "service/call/boundary.hpp"
#include "service/call/counted_call.hpp"

namespace whitewater::service {

class UnaryCall final : public PendingCall {
 public:
  // The references outlive it. `clock` is null for a call that does not reach its method, which is not timed.
  UnaryCall(status::ServerMetrics& metrics, const api::Method& method, const Caller& caller, const StageClock* clock,
            std::unique_ptr<PendingCall> served)
      : counted_(metrics, method, caller), clock_(clock), served_(std::move(served)) {}

  void begin(Listener& listener) override { served_->begin(listener); }
  [[nodiscard]] bool is_done() const override { return served_->is_done(); }
  net::Awaitable<void> finish() override { return served_->finish(); }
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override {
    if (clock_ != nullptr) counted_.record_times(*clock_);
    OutcomeOrRefusal&& outcome = served_->take_outcome();
    counted_.code = outcome ? api::GrpcCode::ok : outcome.error().code;
    return std::move(outcome);
  }

 private:
  CountedCall counted_;
  const StageClock* clock_;
  std::unique_ptr<PendingCall> served_;
};

}  // namespace whitewater::service
