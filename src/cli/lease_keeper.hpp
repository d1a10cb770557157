// Renews a lease in a thread of its own, as long as the object lives. Tells the owner when the lease has ended.
#pragma once

#include <atomic>
#include <thread>

#include "api/proto/rpc.pb.h"
#include "cli/stop.hpp"
#include "client/call.hpp"

namespace whitewater::cli {

// After which part of its time a lease is renewed: a third, as etcd's clients do. At least once a day.
[[nodiscard]] std::chrono::milliseconds renewal_interval(std::int64_t ttl_seconds);

// Renews it once. The response has no TTL if there is no such lease.
[[nodiscard]] client::Outcome renew_lease(const client::Target& target, std::int64_t lease,
                                          client::Clock::time_point deadline,
                                          etcdserverpb::LeaseKeepAliveResponse& response);

class LeaseKeeper {
 public:
  // `ttl_seconds` is what the server has granted. `owner` is stopped when the lease has ended.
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
