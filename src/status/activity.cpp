#include "status/activity.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace whitewater::status {
namespace {

// Estimates a quantile of a histogram of seconds, and returns it in microseconds. Like Prometheus, it interpolates
// linearly within the bucket. A value above the last bucket bound counts as that bound.
std::uint64_t quantile_us(std::span<const double> bounds, std::span<const std::uint64_t> counts, double quantile) {
  double rank = quantile * static_cast<double>(std::accumulate(counts.begin(), counts.end(), std::uint64_t{0}));
  if (rank == 0) return 0;
  double seconds = bounds.back();
  for (std::size_t i = 0; i < bounds.size(); ++i) {
    const auto count = static_cast<double>(counts[i]);
    if (rank <= count) {
      seconds = std::lerp(i == 0 ? 0 : bounds[i - 1], bounds[i], rank / count);
      break;
    }
    rank -= count;
  }
  return static_cast<std::uint64_t>(std::max(std::llround(seconds * 1e6), 1LL));
}

Percentiles percentiles_since(const Histogram& histogram, std::vector<std::uint64_t> counts) {
  std::ranges::transform(histogram.counts(), counts, counts.begin(), std::minus<>());
  return {quantile_us(histogram.upper_bounds(), counts, 0.5), quantile_us(histogram.upper_bounds(), counts, 0.99)};
}

}  // namespace

std::uint64_t per_minute(std::uint64_t count, base::Duration in) {
  const auto milliseconds = static_cast<std::uint64_t>(in / base::milliseconds(1));
  return milliseconds == 0 ? 0 : (count * 60'000 + milliseconds - 1) / milliseconds;
}

void Activity::take_sample(base::Instant now, std::span<const Histogram* const> stages) {
  Sample sample = std::exchange(open_, {});
  if (!counts_at_opening_.empty()) {
    sample.end = now;
    sample.length = now - opened_at_;
    for (std::size_t i = 0; i < stages.size(); ++i) {
      sample.stages.push_back(percentiles_since(*stages[i], std::move(counts_at_opening_[i])));
    }
    if (samples_.size() == samples_max) samples_.pop_front();
    samples_.push_back(std::move(sample));
  }
  opened_at_ = now;
  counts_at_opening_.clear();
  for (const Histogram* stage : stages) counts_at_opening_.emplace_back(stage->counts().begin(), stage->counts().end());
}

}  // namespace whitewater::status
