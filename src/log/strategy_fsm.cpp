#include "log/strategy_fsm.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::log {

base::Duration median(std::vector<base::Duration> samples) {
  if (samples.empty()) return base::Duration{0};
  const auto middle = samples.begin() + static_cast<std::ptrdiff_t>(samples.size() / 2);
  std::nth_element(samples.begin(), middle, samples.end());
  return *middle;
}

std::string describe_median(base::Duration p50) {
  return p50.count() == 0 ? "too slow to tell" : std::to_string(p50 / base::microseconds(1)) + " us";
}

void StrategyFsm::on_start(base::Duration probe_p50) {
  state_ = State::watching;
  limit_ = std::max(probe_p50 * degraded_factor, degraded_latency_min);
  window_.clear();
}

std::optional<Strategy> StrategyFsm::on_sample(base::Instant now, base::Duration latency) {
  if (state_ == State::settled) return std::nullopt;
  if (other_writes_ > 0) --other_writes_;
  if (window_.empty()) window_start_ = now - latency;
  if (window_.size() < degraded_samples_max) window_.push_back(latency);
  // A measurement window closes only when it is old enough and has enough samples. In a log with few writes it just
  // stays open longer.
  if (now - window_start_ < degraded_window || window_.size() < degraded_samples_min) return std::nullopt;
  return on_window(median(std::exchange(window_, {})));
}

std::optional<Strategy> StrategyFsm::on_other_write() {
  if (state_ != State::trying_threads || ++other_writes_ < trial_other_writes_max) return std::nullopt;
  window_.clear();
  watch_again();
  return Strategy::uring;
}

std::optional<Strategy> StrategyFsm::on_window(base::Duration p50) {
  if (state_ == State::trying_threads) {
    thread_p50_ = p50;
    state_ = State::checking_uring;
    if (!is_clearly_faster(thread_p50_, uring_p50_)) watch_again();
    return Strategy::uring;
  }
  uring_p50_ = p50;
  if (state_ == State::watching) {
    if (p50 <= limit_) return std::nullopt;
    state_ = State::trying_threads;
    other_writes_ = 0;
    return Strategy::thread;
  }
  if (is_clearly_faster(thread_p50_, uring_p50_)) {
    state_ = State::settled;
    return Strategy::thread;
  }
  watch_again();
  return std::nullopt;
}

// Resumes monitoring the latency of io_uring. It is called when the log has tried writer threads as an alternative, and
// they were not faster. The latency that triggers the next trial is at least doubled, so there are only a few trials
// however long the member runs.
void StrategyFsm::watch_again() {
  state_ = State::watching;
  limit_ = 2 * std::max(limit_, uring_p50_);
}

}  // namespace whitewater::log
