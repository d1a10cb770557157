// LeaseKeeper renews a lease on a background thread for as long as the object exists. It notifies its owner when the
// lease has expired or was revoked.
#pragma once

#include <atomic>
#include <thread>

#include "api/proto/rpc.pb.h"
#include "cli/stop.hpp"
#include "client/call.hpp"

namespace whitewater::cli {

// Returns the time between two renewals of a lease: a third of its TTL, as in etcd's clients, but at most one day.
[[nodiscard]] std::chrono::milliseconds renewal_interval(std::int64_t ttl_seconds);

// Renews the lease once. If the lease does not exist, the TTL in `response` is not set.
[[nodiscard]] client::Outcome renew_lease(const client::Target& target, std::int64_t lease,
                                          client::Clock::time_point deadline,
                                          etcdserverpb::LeaseKeepAliveResponse& response);

class LeaseKeeper {
 public:
  // `ttl_seconds` is the TTL that the server granted. The keeper calls `owner.request()` when the lease has ended.
  LeaseKeeper(const client::Target& target, std::int64_t lease, std::int64_t ttl_seconds, Stop& owner);
  ~LeaseKeeper();
  LeaseKeeper(const LeaseKeeper&) = delete;
  LeaseKeeper& operator=(const LeaseKeeper&) = delete;

  [[nodiscard]] bool has_ended() const { return has_ended_; }

 private:
  void run(const client::Target& target, std::int64_t lease, std::int64_t ttl_seconds, Stop& owner);

  std::atomic<bool> has_ended_ = false;
  Stop stop_;
  std::thread thread_;
};

}  // namespace whitewater::cli
