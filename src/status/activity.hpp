// Activity: what a member has served in the last five minutes, as a series of samples. It is kept while nobody looks, so
// the cluster page shows at once what led to an incident. Pure: the time comes in. Owned by ServerMetrics; the replica's thread.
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

// Rounded up, so that what has happened once is not shown as never.
[[nodiscard]] std::uint64_t per_minute(std::uint64_t count, base::Duration in);

struct CallCounts {
  std::uint64_t reads = 0;   // ranges
  std::uint64_t writes = 0;  // puts, deletes and transactions
  std::uint64_t others = 0;
};
// The count to which a call belongs.
using CallKind = std::uint64_t CallCounts::*;

// 0: nothing was measured.
struct Percentiles {
  std::uint64_t p50_us = 0;
  std::uint64_t p99_us = 0;
};

struct Sample {
  base::Instant end;
  base::Duration length{0};  // more than sample_interval if the process stood still
  CallCounts calls;
  std::uint64_t failures = 0;
  std::vector<Percentiles> stages;
};

class Activity {
 public:
  void on_call(CallKind kind) { ++(open_.calls.*kind); }
  void on_failure() { ++open_.failures; }
  // Ends a sample and begins the next. The first call only begins one. `stages` are the same histograms of seconds each time.
  void take_sample(base::Instant now, std::span<const Histogram* const> stages);

  // Oldest first.
  [[nodiscard]] const std::deque<Sample>& samples() const { return samples_; }

 private:
  Sample open_;
  base::Instant opened_at_;
  std::vector<std::vector<std::uint64_t>> counts_at_opening_;  // of each histogram's buckets; empty: no sample is open
  std::deque<Sample> samples_;
};

}  // namespace whitewater::status
