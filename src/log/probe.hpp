// The startup probe measures the latency of a single write through a LogExecutor, in the way that the log will use it
// (submit, wait on the eventfd, reap). It blocks for a bounded time and runs before any other write.
//
// The probe writes to a free segment file. Recovery also reads free files, so the probe must not change them. It
// therefore overwrites each block with the contents that the block already has.
#pragma once

#include <string_view>

#include "base/time.hpp"
#include "log/executor.hpp"

namespace whitewater::log {

inline constexpr std::uint32_t probe_writes_max = 64;
inline constexpr std::uint32_t probe_writes_warmup = 2;
// The time limit for probing one write strategy.
inline constexpr base::Duration probe_time_max = base::milliseconds(12);

struct ProbeResult {
  // The median write latency. It is zero if a write failed, or if the warm-up writes alone used up `probe_time_max`.
  base::Duration p50{0};
  std::uint32_t writes = 0;
  int error = 0;  // The errno of a failed write, or 0 if none failed.
};

// Measures write latency by overwriting part of the segment file `slot`, one block at a time, starting at
// `offset_bytes`. `content` must be what the file already holds there. `block` is the buffer for each write.
[[nodiscard]] ProbeResult probe_writes(LogExecutor& executor, int completion_fd, const Buffer& block, Slot slot,
                                       std::uint32_t offset_bytes, std::string_view content);

}  // namespace whitewater::log
