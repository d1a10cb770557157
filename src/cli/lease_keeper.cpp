#include "cli/lease_keeper.hpp"

#include <algorithm>

namespace whitewater::cli {
namespace {

constexpr std::int64_t ttl_seconds_max = 3 * 86'400;

std::chrono::seconds bounded_ttl(std::int64_t seconds) {
  return std::chrono::seconds(std::clamp<std::int64_t>(seconds, 1, ttl_seconds_max));
}

}  // namespace

std::chrono::milliseconds renewal_interval(std::int64_t ttl_seconds) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(bounded_ttl(ttl_seconds)) / 3;
}

// LeaseKeepAlive is a streaming method, so the response is parsed as a stream with one message. A renewal is safe to
// retry, so it is sent like a read.
client::Outcome renew_lease(const client::Target& target, std::int64_t lease, client::Clock::time_point deadline,
                            etcdserverpb::LeaseKeepAliveResponse& response) {
  etcdserverpb::LeaseKeepAliveRequest request;
  request.set_id(lease);
  client::Outcome outcome =
      call(target, request_of(client::reading("/etcdserverpb.Lease/LeaseKeepAlive"), request), deadline);
  if (!outcome.is_done() || client::read_result(outcome.body, response)) return outcome;
  const auto error = client::error_in(outcome.body);
  return {client::Fate::refused, "", error ? error->message : "the answer is no renewal"};
}

LeaseKeeper::LeaseKeeper(const client::Target& target, std::int64_t lease, std::int64_t ttl_seconds, Stop& owner)
    : thread_(&LeaseKeeper::run, this, target, lease, ttl_seconds, std::ref(owner)) {}

LeaseKeeper::~LeaseKeeper() {
  stop_.request();
  thread_.join();
}

void LeaseKeeper::run(const client::Target& target, std::int64_t lease, std::int64_t ttl_seconds, Stop& owner) {
  const auto ttl = bounded_ttl(ttl_seconds);
  const auto interval = renewal_interval(ttl_seconds);
  auto end = client::Clock::now() + ttl;
  stop_.wait(interval);
  while (!stop_.is_wanted) {
    // Read the clock before sending the lease renewal. The server restarts the TTL only when the renewal arrives, so a
    // renewed lease is sure to last until `asked + ttl`.
    const auto asked = client::Clock::now();
    etcdserverpb::LeaseKeepAliveResponse renewal;
    const bool is_renewed = renew_lease(target, lease, std::min(end, asked + interval), renewal).is_done();
    if (is_renewed) end = asked + ttl;
    if ((is_renewed && renewal.ttl() <= 0) || client::Clock::now() >= end) {
      has_ended_ = true;
      return owner.request();
    }
    // Retry sooner after a failed renewal, because the lease is running out.
    stop_.wait(is_renewed ? interval : interval / 4);
  }
}

}  // namespace whitewater::cli
