// TokenBucket is a rate limiter in bytes per second with a bounded burst. The caller passes in the time. Instead of a
// token count, it stores the time at which all bytes taken so far are paid for, so that frequent calls lose nothing to
// rounding.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace whitewater::base {

class TokenBucket {
 public:
  // The rate must be between 1 B/s and 1 TB/s, and the burst must be at most 1 GiB.
  TokenBucket(std::uint64_t rate_bytes_per_s, std::size_t burst_bytes);

  // Takes `size_bytes` (at most 1 GiB) from the bucket, and returns how long after `now` the caller must wait before it
  // uses them. Returns zero while the burst allowance lasts. If the caller's clock steps back, the wait gets longer,
  // never shorter.
  [[nodiscard]] Duration take(std::size_t size_bytes, Instant now);

  // Changes the rate for the bytes that are taken from now on. The burst allowance keeps its duration, so its size in
  // bytes scales with the rate.
  void set_rate(std::uint64_t rate_bytes_per_s);
  [[nodiscard]] std::uint64_t rate() const { return rate_bytes_per_s_; }

 private:
  [[nodiscard]] Duration cost(std::size_t size_bytes) const;

  std::uint64_t rate_bytes_per_s_ = 0;
  Duration burst_{0};
  Instant paid_until_;
  bool is_started_ = false;
};

}  // namespace whitewater::base
