// TokenBucket: a rate limit in bytes per second with a bounded burst. Pure: the time comes in. It keeps the instant up
// to which everything taken is paid for instead of a level, so that nothing is rounded away by frequent calls.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace whitewater::base {

class TokenBucket {
 public:
  // 1 B/s to 1 TB/s; a burst of at most 1 GiB.
  TokenBucket(std::uint64_t rate_bytes_per_s, std::size_t burst_bytes);

  // How long to wait from `now` before these bytes may go; zero within the burst. At most 1 GiB at once. A caller whose
  // clock steps back waits for longer, never less.
  [[nodiscard]] Duration take(std::size_t size_bytes, Instant now);

  // For the bytes that are taken from now on. A pause earns as much time as before.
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
