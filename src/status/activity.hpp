// Activity records the requests that a member has served in the last five minutes, as a series of samples. It records
// all the time, so that the cluster's web page can show at once what led to an incident. It does no I/O, and the caller
// passes in the time. ServerMetrics owns it and uses it on the replica's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <vector>

#include "base/time.hpp"
#include "status/metrics.hpp"

namespace whitewater::status {

inline constexpr base::Duration sample_interval = base::seconds(3);
inline constexpr std::size_t samples_max = 100;

// Converts `count` events during the time `in` to a rate per minute. The rate is rounded up, so that a single event is
// not shown as zero.
[[nodiscard]] std::uint64_t per_minute(std::uint64_t count, base::Duration in);

struct CallCounts {
  std::uint64_t reads = 0;   // The number of Range requests.
  std::uint64_t writes = 0;  // The number of Put, DeleteRange and Txn requests.
  std::uint64_t others = 0;
};
// Selects the field of CallCounts in which a request is counted.
using CallKind = std::uint64_t CallCounts::*;

// The median and the 99th percentile of a latency, in microseconds. Both are 0 if nothing was measured.
struct Percentiles {
  std::uint64_t p50_us = 0;
  std::uint64_t p99_us = 0;
};

struct Sample {
  base::Instant end;
  base::Duration length{0};  // The time that the sample covers. It exceeds sample_interval if the process stalled.
  CallCounts calls;
  std::uint64_t failures = 0;
  std::vector<Percentiles> stages;
};

class Activity {
 public:
  void on_call(CallKind kind) { ++(open_.calls.*kind); }
  void on_failure() { ++open_.failures; }
  // Ends the current sample and begins the next. The first call only begins a sample. `stages` holds latency histograms
  // in seconds, and must list the same histograms in every call.
  void take_sample(base::Instant now, std::span<const Histogram* const> stages);

  // Returns the completed samples, oldest first.
  [[nodiscard]] const std::deque<Sample>& samples() const { return samples_; }

 private:
  Sample open_;
  base::Instant opened_at_;
  // The bucket counts of each histogram at the start of the current sample. The vector is empty until the first sample
  // begins.
  std::vector<std::vector<std::uint64_t>> counts_at_opening_;
  std::deque<Sample> samples_;
};

}  // namespace whitewater::status
