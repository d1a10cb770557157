// The requests that took longer than `slow_request_ms`, as the log, `whitewater top` and the cluster page show them. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log_line.hpp"
#include "base/time.hpp"

namespace whitewater::status {

struct SlowRequest {
  struct StageTime {
    std::string stage;
    std::int64_t us = 0;
  };

  std::string member{};
  std::int64_t age_ms = 0;  // since it ended
  std::string method{};
  std::string key{};     // as text (base::key_text); empty if the request has none, or the viewer may not see it
  std::string client{};  // the name of its user or its certificate; empty if it has none
  std::string address{};
  std::string outcome{};  // gRPC's name for the code
  std::uint64_t request_bytes = 0;
  std::uint64_t answer_bytes = 0;
  std::int64_t total_us = 0;
  std::vector<StageTime> stages{};
};

class Fields;
void fields(Fields& io, SlowRequest& request);

// The stage in which the request spent the most time; null if it has no stages.
[[nodiscard]] const SlowRequest::StageTime* longest_stage(const SlowRequest& request);
// `skipped_count` slow requests before this one got no line.
[[nodiscard]] base::LogLine to_log_line(const SlowRequest& request, std::uint64_t skipped_count);

// What one member tells another.
[[nodiscard]] std::string encode_slow_requests(const std::vector<SlowRequest>& requests);
[[nodiscard]] std::optional<std::vector<SlowRequest>> parse_slow_requests(std::string_view json);

// The latest slow requests of one member. During an overload every request is slow, so it describes only a few of them.
class RecentSlowRequests {
 public:
  static constexpr std::size_t kept_max = 10;
  static constexpr base::Duration kept_for = base::seconds(3600);
  // After a quiet time so many are described at once, and then one in each interval.
  static constexpr int burst_count = 5;
  static constexpr base::Duration interval = base::seconds(1);

  // Counts a slow request. If this returns true, the caller describes it and calls add().
  [[nodiscard]] bool on_slow_request(base::Instant now);
  // Returns its line for the log.
  [[nodiscard]] base::LogLine add(base::Instant now, SlowRequest request);

  [[nodiscard]] std::vector<SlowRequest> latest(base::Instant now) const;  // the newest first
  [[nodiscard]] std::uint64_t count() const { return count_; }

 private:
  struct Kept {
    base::Instant ended;
    SlowRequest request;
  };

  std::deque<Kept> kept_;
  std::optional<base::Instant> limited_until_;  // when the whole burst is allowed again
  std::uint64_t count_ = 0;
  std::uint64_t skipped_count_ = 0;
};

}  // namespace whitewater::status
