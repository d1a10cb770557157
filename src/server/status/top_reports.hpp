// TopReports builds the report of `whitewater top` (status::Top). The usage by key prefix comes from this member's key
// index, and the client statistics come from all members. Identical requests share a cached report for a while, so the
// cost does not grow with the number of viewers. The struct `Parts` owns this object, which runs on the replica's
// thread.
#pragma once

#include <array>
#include <deque>
#include <optional>
#include <string>

#include "rpc/client.hpp"
#include "service/services.hpp"
#include "status/router.hpp"
#include "status/top.hpp"

namespace whitewater::server {

class TopReports {
 public:
  using NameAt = std::function<std::string(const std::string& address)>;

  // `host`, `services` and `rpc` must outlive this object.
  TopReports(std::string own_name, NameAt name_at, service::Host& host, service::Services& services, rpc::Client& rpc)
      : own_name_(std::move(own_name)), name_at_(std::move(name_at)), host_(host), services_(services), rpc_(rpc) {}

  // `whitewater top` measures the requests of each client and key prefix in fixed intervals. This function ends the
  // current interval, if there is one, and begins the next. Call it once per status::sample_interval.
  void take_sample(base::Instant now);
  // Handles another member's rpc::slow_requests request, and returns this member's recent slow requests.
  net::Awaitable<std::string> answer_slow_requests(rpc::Request request) const;
  // Handles another member's rpc::usage or rpc::load request, and returns the load that this member has measured.
  [[nodiscard]] net::Awaitable<std::string> answer(rpc::Kind kind, rpc::Request request) const;
  // Returns the report that `page` asks for, as JSON.
  net::Awaitable<std::string> get(status::TopPage page);

 private:
  struct Moment {
    base::Instant time;
    // The store's revision at `time`, or 0 if the store was missing, damaged or not caught up.
    kv::Revision revision = 0;
  };
  struct Kept {
    status::TopPage page;
    std::string text;
    base::Instant fresh_until;
  };

  [[nodiscard]] status::MemberUsage own_usage() const;
  // Returns true if this member has a store whose contents may be shown to clients.
  [[nodiscard]] bool has_store() const;
  net::Awaitable<std::optional<status::Top::Keys>> survey(status::TopPage page, std::vector<kv::KeyLoad> loads);

  std::string own_name_;
  NameAt name_at_;
  service::Host& host_;
  service::Services& services_;
  rpc::Client& rpc_;
  std::deque<Moment> moments_;  // The times and revisions at which the recent samples began, oldest first.
  std::array<Kept, 2> kept_;    // The cached reports. Element 0 has no key names, and element 1 has them.
  bool is_being_made_ = false;
};

}  // namespace whitewater::server
