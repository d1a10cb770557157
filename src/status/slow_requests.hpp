// Records the requests that took longer than the option `slow_request_ms`. They are shown in the member's log output,
// in `whitewater top` and on the cluster's web page. The code does no I/O.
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
  std::int64_t age_ms = 0;  // The time since the request ended.
  std::string method{};
  // The request's key as printable text (base::key_text). It is empty if the request has no key or the viewer may not
  // see it.
  std::string key{};
  // The client's user name, or else the name in its certificate. It is empty if the client has neither.
  std::string client{};
  std::string address{};
  std::string outcome{};  // The name of the gRPC status code with which the request ended.
  std::uint64_t request_bytes = 0;
  std::uint64_t answer_bytes = 0;
  std::int64_t total_us = 0;
  std::vector<StageTime> stages{};
};

class Fields;
void fields(Fields& io, SlowRequest& request);

// Returns the stage in which the request spent the most time, or null if it has no stages.
[[nodiscard]] const SlowRequest::StageTime* longest_stage(const SlowRequest& request);
// Builds the log message for a slow request. `skipped_count` is the number of slow requests since the previous message
// that the rate limit kept from being logged.
[[nodiscard]] base::LogLine to_log_line(const SlowRequest& request, std::uint64_t skipped_count);

// Encodes and parses the JSON in which one member sends its slow requests to another.
[[nodiscard]] std::string encode_slow_requests(const std::vector<SlowRequest>& requests);
[[nodiscard]] std::optional<std::vector<SlowRequest>> parse_slow_requests(std::string_view json);

// Keeps the latest slow requests of one member. During an overload every request is slow, so a rate limit lets only a
// few of them be recorded and logged.
class RecentSlowRequests {
 public:
  static constexpr std::size_t kept_max = 10;
  static constexpr base::Duration kept_for = base::seconds(3600);
  // The rate limit allows a burst of `burst_count` slow requests to be recorded, and after that one per `interval`.
  static constexpr int burst_count = 5;
  static constexpr base::Duration interval = base::seconds(1);

  // Counts a slow request. Returns true if the rate limit allows recording it, in which case the caller builds a
  // SlowRequest and calls add().
  [[nodiscard]] bool on_slow_request(base::Instant now);
  // Records the slow request, and returns the message that the caller should log for it.
  [[nodiscard]] base::LogLine add(base::Instant now, SlowRequest request);

  // Returns the recorded requests that are not older than `kept_for`, newest first.
  [[nodiscard]] std::vector<SlowRequest> latest(base::Instant now) const;
  [[nodiscard]] std::uint64_t count() const { return count_; }

 private:
  struct Kept {
    base::Instant ended;
    SlowRequest request;
  };

  std::deque<Kept> kept_;
  std::optional<base::Instant> limited_until_;  // The time at which the rate limit allows a full burst again.
  std::uint64_t count_ = 0;
  std::uint64_t skipped_count_ = 0;
};

}  // namespace whitewater::status
