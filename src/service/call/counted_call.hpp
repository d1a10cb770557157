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
  // Also counts it for its client.
  CountedCall(status::ServerMetrics& metrics, const api::Method& method, const Caller& caller)
      : CountedCall(metrics, method) {
    if (caller.origin) metrics_.on_called_by(method_, caller.origin->address);
  }
  ~CountedCall() { metrics_.on_handled(method_, code); }
  CountedCall(const CountedCall&) = delete;
  CountedCall& operator=(const CountedCall&) = delete;

  // Of a unary call that is answered now.
  void record_times(const StageClock& clock);

  api::GrpcCode code = api::GrpcCode::canceled;

 private:
  status::ServerMetrics& metrics_;
  const api::Method& method_;
};

}  // namespace whitewater::service
