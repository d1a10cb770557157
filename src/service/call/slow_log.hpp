// SlowLog: notices the unary calls that take too long, writes a line for each, and keeps the latest ones. Owned by
// Services; the replica's thread.
#pragma once

#include <boost/static_string/static_string.hpp>
#include <memory>

#include "service/call/boundary.hpp"
#include "service/call/client_meter.hpp"
#include "status/slow_requests.hpp"

namespace whitewater::service {

class SlowLog {
 public:
  // It has a fixed size, so that a call that is not slow allocates nothing for it.
  using Key = boost::static_string<160>;

  struct Call {
    const api::Method& method;
    const CallContext& context;
    const Key& key;
    api::GrpcCode code = api::GrpcCode::canceled;
    std::uint64_t answer_bytes = 0;
  };

  // Both outlive it.
  SlowLog(const ClientMeter& clients, base::LogSink& sink) : clients_(clients), sink_(sink) {}

  // Zero turns it off.
  void set_threshold(base::Duration threshold) { threshold_ = threshold; }
  // The beginning of the request's key; of a transaction, the first key that it names.
  [[nodiscard]] static Key key_of(const api::Request& request);

  [[nodiscard]] bool is_slow(const api::Method& method, base::Duration time) const {
    return threshold_ > base::Duration(0) && time >= threshold_ && !method.may_wait_long;
  }
  void report(const Call& call, base::Instant ended);
  // For an answer that is read while it is sent. The result gives the same chunks, and reports the call after the last one
  // if it was slow. The time in which the member waits for the client does not count.
  [[nodiscard]] std::unique_ptr<Chunks> time_chunks(const Call& call, base::Instant begun,
                                                    std::unique_ptr<Chunks> chunks);

  [[nodiscard]] const status::RecentSlowRequests& recent() const { return recent_; }

 private:
  class TimedChunks;

  [[nodiscard]] status::SlowRequest describe_call(const Call& call, base::Instant ended) const;

  const ClientMeter& clients_;
  base::LogSink& sink_;
  base::Duration threshold_{0};
  status::RecentSlowRequests recent_;
};

}  // namespace whitewater::service
