// StrategyFsm decides whether the log writes through io_uring or through blocking threads, based on the latency of
// writes that overlapped with no other write. It does no I/O: it receives latencies and the time, and returns changes
// of the strategy.
//
// io_uring can be slow on a device without FUA (force unit access). There an asynchronous DSYNC write completes on a
// kernel worker, which competes with busy processes for a CPU. But a busy device slows threads too, and threads use
// more CPU time. So threads are first tried for a while, and are kept only if they are faster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "log/strategy.hpp"

namespace whitewater::log {

// io_uring counts as degraded if its median write latency exceeds the startup probe's median by this factor.
inline constexpr std::int64_t degraded_factor = 3;
// The minimum time for which write latency is measured before the log switches between io_uring and writer threads. A
// brief spike of disk load must not cause a switch.
inline constexpr base::Duration degraded_window = base::seconds(1);
inline constexpr std::size_t degraded_samples_min = 5;
// The maximum number of samples in one measurement window. Further samples are ignored.
inline constexpr std::size_t degraded_samples_max = 256;
// Limits the log's trial of writer threads as an alternative to io_uring. Only small, isolated writes count as latency
// samples. If other writes outnumber the samples by this many, the trial is inconclusive and the log returns to
// io_uring.
inline constexpr std::size_t trial_other_writes_max = 64;
// A median write latency below this value never counts as slow. The log then stays with io_uring, even if writes were
// much faster at startup.
inline constexpr base::Duration degraded_latency_min = base::microseconds(300);

[[nodiscard]] base::Duration median(std::vector<base::Duration> samples);
// Formats a median latency, for example as "120 us". Zero means that there were no samples.
[[nodiscard]] std::string describe_median(base::Duration p50);
// Returns whether the threads' median latency is less than two thirds of io_uring's. The margin is needed because
// threads use more CPU time, and because the medians of one strategy vary by a third on a busy machine.
[[nodiscard]] inline bool is_clearly_faster(base::Duration thread, base::Duration uring) {
  return thread * 3 < uring * 2;
}

class StrategyFsm {
 public:
  // Starts to monitor the latency of a log that writes through io_uring. `probe_p50` is the median write latency
  // measured at startup, which serves as the baseline. If it is zero, any median above `degraded_latency_min` counts as
  // slow.
  void on_start(base::Duration probe_p50);
  // Records the latency of a log write that overlapped with no other write. Returns the write method (io_uring or
  // threads) that the log must switch to, if any.
  [[nodiscard]] std::optional<Strategy> on_sample(base::Instant now, base::Duration latency);
  // Records a log write whose latency cannot be used, because it was large or overlapped with another write. Returns
  // the write method (io_uring or threads) that the log must switch to, if any.
  [[nodiscard]] std::optional<Strategy> on_other_write();
  [[nodiscard]] bool is_settled() const { return state_ == State::settled; }
  // These two functions return the most recently measured median write latency of io_uring and of blocking threads.
  [[nodiscard]] base::Duration uring_p50() const { return uring_p50_; }
  [[nodiscard]] base::Duration thread_p50() const { return thread_p50_; }

 private:
  // The steps in choosing between io_uring and writer threads:
  // - `watching`: the log uses io_uring and monitors its latency.
  // - `trying_threads`: io_uring has become slow, so the log measures threads.
  // - `checking_uring`: threads were faster. The log measures io_uring again, in case the load has simply passed.
  // - `settled`: the choice is final.
  enum class State : std::uint8_t { settled, watching, trying_threads, checking_uring };
  [[nodiscard]] std::optional<Strategy> on_window(base::Duration p50);
  void watch_again();

  State state_ = State::settled;
  base::Duration limit_{0};
  base::Instant window_start_;
  std::vector<base::Duration> window_;
  // Counts up for each write whose latency cannot be measured, because the write is large or overlaps another. Counts
  // down for each measured write. At `trial_other_writes_max`, the log stops trying writer threads and returns to
  // io_uring.
  std::size_t other_writes_ = 0;
  base::Duration uring_p50_{0};
  base::Duration thread_p50_{0};
};

}  // namespace whitewater::log
