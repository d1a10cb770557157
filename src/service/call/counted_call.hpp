// CountedCall counts a call in the metrics. It counts the end in its destructor, because a cancelled call ends with an
// exception or is simply destroyed. It is used on the replica's thread.
#pragma once

#include "service/call/call.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::service {

class CountedCall {
 public:
  CountedCall(status::ServerMetrics& metrics, const api::Method& method) : metrics_(metrics), method_(method) {
    metrics_.on_started(method_);
  }
  // With this constructor, a `resource_exhausted` error is also counted in the statistics of the caller's connection.
  // `caller` must outlive this object.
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

  // Records the latency of a unary call in the metrics and, for a write, the duration of each stage.
  void record_times(const StageClock& clock, base::Instant answered);

  api::GrpcCode code = api::GrpcCode::canceled;

 private:
  status::ServerMetrics& metrics_;
  const api::Method& method_;
  const net::Origin* origin_ = nullptr;
};

}  // namespace whitewater::service
