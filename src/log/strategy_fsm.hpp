// StrategyFsm: decides whether the log writes through io_uring or by blocking threads, from the latency of writes that were
// alone in flight. Pure: latencies and the time come in, and a change of the strategy comes out. The reason it exists: on a
// device without FUA an asynchronous DSYNC write completes on a kernel worker, which waits behind busy processes.
//
// A busy device slows threads too, and they take more CPU time. So they get a trial, and stay only if they are faster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "log/strategy.hpp"

namespace whitewater::log {

inline constexpr std::int64_t degraded_factor = 3;  // times the probe's median
// A device that is busy for a moment must not decide: members that start together fill their logs on one disk.
inline constexpr base::Duration degraded_window = base::seconds(1);
inline constexpr std::size_t degraded_samples_min = 5;
inline constexpr std::size_t degraded_samples_max = 256;  // of one window; more are not looked at
// Under a load of large or overlapping writes a trial gets no samples. It ends after so many other writes.
inline constexpr std::size_t trial_other_writes_max = 64;
// Medians below this are not worth a trial, whatever the probe said.
inline constexpr base::Duration degraded_latency_min = base::microseconds(300);

[[nodiscard]] base::Duration median(std::vector<base::Duration> samples);
// "120 us". Zero is the median of no sample.
[[nodiscard]] std::string describe_median(base::Duration p50);
// Threads take more CPU time, and medians of one strategy differ by a third on a busy machine.
[[nodiscard]] inline bool is_clearly_faster(base::Duration thread, base::Duration uring) {
  return thread * 3 < uring * 2;
}

class StrategyFsm {
 public:
  // The log writes through io_uring, and is watched from now on. A zero median asks for a trial at degraded_latency_min.
  void on_start(base::Duration probe_p50);
  // A write that had the device to itself took `latency`. Returns the strategy to change to.
  [[nodiscard]] std::optional<Strategy> on_sample(base::Instant now, base::Duration latency);
  // Any other write has ended.
  [[nodiscard]] std::optional<Strategy> on_other_write();
  [[nodiscard]] bool is_settled() const { return state_ == State::settled; }
  // Of the last window of each.
  [[nodiscard]] base::Duration uring_p50() const { return uring_p50_; }
  [[nodiscard]] base::Duration thread_p50() const { return thread_p50_; }

 private:
  // The load may have ended during the trial of the threads, so io_uring is measured once more after it.
  enum class State : std::uint8_t { settled, watching, trying_threads, checking_uring };
  [[nodiscard]] std::optional<Strategy> on_window(base::Duration p50);
  void watch_again();

  State state_ = State::settled;
  base::Duration limit_{0};
  base::Instant window_start_;
  std::vector<base::Duration> window_;
  std::size_t other_writes_ = 0;  // in the trial of the threads, less one for each sample
  base::Duration uring_p50_{0};
  base::Duration thread_p50_{0};
};

}  // namespace whitewater::log
