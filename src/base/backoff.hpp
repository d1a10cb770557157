// Backoff computes the delay before the next retry. The delay doubles from `shortest` up to `longest`, and starts over
// after reset(). Backoff itself does not sleep.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/assert.hpp"
#include "base/rng.hpp"
#include "base/time.hpp"

namespace whitewater::base {

class Backoff {
 public:
  // `rng` adds jitter to the delays. Callers that add their own jitter, or need none, can omit it.
  Backoff(Duration shortest, Duration longest, std::optional<Rng> rng = std::nullopt)
      : shortest_(std::min(shortest, longest)), longest_(longest), bound_(shortest_), rng_(rng) {
    WW_ASSERT(shortest_ > Duration(0));
  }

  // Returns the next delay and doubles the following one. With a random generator, the result is uniformly distributed
  // between half the nominal delay and the full delay.
  Duration take_wait() {
    const Duration bound = bound_;
    bound_ = std::min(bound_ * 2, longest_);
    if (!rng_) return bound;
    const auto whole = static_cast<std::uint64_t>(bound.count());
    return Duration(static_cast<Duration::rep>(rng_->in_range(whole / 2, whole)));
  }
  void reset() { bound_ = shortest_; }

 private:
  Duration shortest_;
  Duration longest_;
  Duration bound_;
  std::optional<Rng> rng_;
};

}  // namespace whitewater::base
