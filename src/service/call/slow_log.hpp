// SlowLog detects unary calls that take too long, logs a line for each, and keeps the most recent ones in memory.
// Services owns this object, and it runs on the replica's thread.
#pragma once

#include <boost/static_string/static_string.hpp>
#include <memory>

#include "service/call/boundary.hpp"
#include "service/call/client_meter.hpp"
#include "status/slow_requests.hpp"

namespace whitewater::service {

class SlowLog {
 public:
  // Holds the beginning of a request's key for the slow-request log. The key is copied at the start of every call, slow
  // or not. The fixed capacity avoids an allocation for that copy.
  using Key = boost::static_string<160>;

  struct Call {
    const api::Method& method;
    const CallContext& context;
    const Key& key;
    api::GrpcCode code = api::GrpcCode::canceled;
    std::uint64_t answer_bytes = 0;
  };

  // `clients` and `sink` must outlive this object.
  SlowLog(const ClientMeter& clients, base::LogSink& sink) : clients_(clients), sink_(sink) {}

  // Sets the duration from which a call counts as slow. Zero disables the slow-request log.
  void set_threshold(base::Duration threshold) { threshold_ = threshold; }
  // Returns the request's key, truncated to fit into Key. For a transaction, it returns the first key in the
  // transaction.
  [[nodiscard]] static Key key_of(const api::Request& request);

  [[nodiscard]] bool is_slow(const api::Method& method, base::Duration time) const {
    return threshold_ > base::Duration(0) && time >= threshold_ && !method.may_wait_long;
  }
  void report(const Call& call, base::Instant ended);
  // Wraps a chunked response in order to time it. The returned object yields the same chunks, and reports the call
  // after the last chunk if it was slow. Time spent waiting for the client does not count.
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
