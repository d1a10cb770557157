// TopReports: makes status::Top. The prefixes come from this member's index, and the clients and calls from every member.
// All who ask the same share one report for a while, so its cost does not grow with them. Owned by the Parts; the
// replica's thread.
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

  // The references outlive it.
  TopReports(std::string own_name, NameAt name_at, service::Host& host, service::Services& services, rpc::Client& rpc)
      : own_name_(std::move(own_name)), name_at_(std::move(name_at)), host_(host), services_(services), rpc_(rpc) {}

  // Once in each status::sample_interval. The first call only begins a sample.
  void take_sample(base::Instant now);
  // The handler of rpc::slow_requests.
  net::Awaitable<std::string> answer_slow_requests(rpc::Request request) const;
  // The handler of rpc::usage and rpc::load.
  [[nodiscard]] net::Awaitable<std::string> answer(rpc::Kind kind, rpc::Request request) const;
  // As JSON.
  net::Awaitable<std::string> get(status::TopPage page);

 private:
  struct Moment {
    base::Instant time;
    kv::Revision revision = 0;  // 0: there was no store to trust
  };
  struct Kept {
    status::TopPage page;
    std::string text;
    base::Instant fresh_until;
  };

  [[nodiscard]] status::MemberUsage own_usage() const;
  // Clients may be told of it.
  [[nodiscard]] bool has_store() const;
  net::Awaitable<std::optional<status::Top::Keys>> survey(status::TopPage page, std::vector<kv::KeyLoad> loads);

  std::string own_name_;
  NameAt name_at_;
  service::Host& host_;
  service::Services& services_;
  rpc::Client& rpc_;
  std::deque<Moment> moments_;  // at which the recent samples began, the oldest first
  std::array<Kept, 2> kept_;    // without the names of keys, and with them
  bool is_being_made_ = false;
};

}  // namespace whitewater::server
