// UnaryCall: the metrics of one call with one answer, around the call that serves it. It is counted however it ends, and
// reported if it was slow. Owned by whoever waits for its outcome; the replica's thread.
#pragma once

#include <memory>
#include <utility>

#include "service/call/boundary.hpp"
#include "service/call/counted_call.hpp"
#include "service/call/slow_log.hpp"

namespace whitewater::service {

class UnaryCall final : public PendingCall {
 public:
  // The references outlive it. `slow_log` is null for a call that does not reach its method, which is not timed.
  UnaryCall(status::ServerMetrics& metrics, const api::Method& method, const CallContext& context, SlowLog* slow_log,
            const SlowLog::Key& key, std::unique_ptr<PendingCall> served)
      : counted_(metrics, method, context.caller),
        method_(method),
        context_(context),
        slow_log_(slow_log),
        key_(key),
        served_(std::move(served)) {}
  // A call whose client has given up ends here.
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
  SlowLog* slow_log_;  // null once the call has been timed
  SlowLog::Key key_;
  std::unique_ptr<PendingCall> served_;
};

}  // namespace whitewater::service
