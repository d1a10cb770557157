// UnaryCall wraps the PendingCall that serves a unary request, and records its metrics. The call is counted however it
// ends, and is logged if it was slow. The code that waits for the outcome owns this object. It is used on the replica's
// thread.
#pragma once

#include <memory>
#include <utility>

#include "service/call/boundary.hpp"
#include "service/call/counted_call.hpp"
#include "service/call/slow_log.hpp"

namespace whitewater::service {

class UnaryCall final : public PendingCall {
 public:
  // All reference arguments must outlive this object. `slow_log` is null for a call that is refused before it reaches
  // its handler, and such a call is not timed.
  UnaryCall(status::ServerMetrics& metrics, const api::Method& method, const CallContext& context, SlowLog* slow_log,
            const SlowLog::Key& key, std::unique_ptr<PendingCall> served)
      : counted_(metrics, method, context.caller),
        method_(method),
        context_(context),
        slow_log_(slow_log),
        key_(key),
        served_(std::move(served)) {}
  // If the client has cancelled the call, take_outcome() never runs, so the destructor reports the call if it was slow.
  ~UnaryCall() override {
    if (slow_log_ == nullptr) return;
    const base::Instant now = net::now();
    if (slow_log_->is_slow(method_, now - context_.clock.received)) slow_log_->report({method_, context_, key_}, now);
  }
  UnaryCall(const UnaryCall&) = delete;
  UnaryCall& operator=(const UnaryCall&) = delete;

  void begin(Listener& listener) override { served_->begin(listener); }
  [[nodiscard]] bool is_done() const override { return served_->is_done(); }
  net::Awaitable<void> finish() override { return served_->finish(); }
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override {
    OutcomeOrRefusal&& outcome = served_->take_outcome();
    counted_.code = outcome ? api::GrpcCode::ok : outcome.error().code;
    if (SlowLog* slow_log = std::exchange(slow_log_, nullptr)) record_times(*slow_log, outcome);
    return std::move(outcome);
  }

 private:
  void record_times(SlowLog& slow_log, OutcomeOrRefusal& outcome) {
    const base::Instant now = net::now();
    counted_.record_times(context_.clock, now);
    if (outcome && outcome->chunks) {
      outcome->chunks = slow_log.time_chunks({method_, context_, key_, counted_.code}, now, std::move(outcome->chunks));
    } else if (slow_log.is_slow(method_, now - context_.clock.received)) {
      slow_log.report({method_, context_, key_, counted_.code, outcome ? api::memory_bytes(outcome->response) : 0},
                      now);
    }
  }

  CountedCall counted_;
  const api::Method& method_;
  const CallContext& context_;
  SlowLog* slow_log_;  // The log for slow calls. It is set to null once the call has been timed.
  SlowLog::Key key_;
  std::unique_ptr<PendingCall> served_;
};

}  // namespace whitewater::service
