// CountedCall: counts a call in the metrics however it ends. One that is cancelled ends by an exception, or is destroyed.
// The replica's thread.
#pragma once

#include "service/call/call.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::service {

class CountedCall {
 public:
  CountedCall(status::ServerMetrics& metrics, const api::Method& method) : metrics_(metrics), method_(method) {
    metrics_.on_started(method_);
  }
  // Also counts a refusal for its client. `caller` outlives it.
  CountedCall(status::ServerMetrics& metrics, const api::Method& method, const Caller& caller)
      : CountedCall(metrics, method) {
    origin_ = caller.origin.get();
  }
  ~CountedCall() {
    metrics_.on_handled(method_, code);
    if (code == api::GrpcCode::resource_exhausted && origin_ != nullptr) ++origin_->traffic.refusals;
  }
  CountedCall(const CountedCall&) = delete;
  CountedCall& operator=(const CountedCall&) = delete;

  // Of a unary call.
  void record_times(const StageClock& clock, base::Instant answered);

  api::GrpcCode code = api::GrpcCode::canceled;

 private:
  status::ServerMetrics& metrics_;
  const api::Method& method_;
  const net::Origin* origin_ = nullptr;
};

}  // namespace whitewater::service
