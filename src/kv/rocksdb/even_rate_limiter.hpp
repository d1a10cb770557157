// EvenRateLimiter: spaces the writes of flushes and compactions evenly, because a sync of the log waits for all that the
// disk has taken before it. Each writer sleeps until its own turn, and none has to wake another. RocksDB's own limiter can
// lose such a wake-up, which stops a flush for good (facebook/rocksdb issue 11742). Any thread may call it.
#pragma once

#include <rocksdb/rate_limiter.h>

#include <chrono>
#include <cstdint>
#include <mutex>
#include <thread>

#include "base/token_bucket.hpp"

namespace whitewater::kv {

class EvenRateLimiter final : public rocksdb::RateLimiter {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::int64_t step_bytes = 256L << 10;

  explicit EvenRateLimiter(std::int64_t bytes_per_second)
      : bucket_(static_cast<std::uint64_t>(bytes_per_second),
                static_cast<std::size_t>(bytes_per_second * credit_ms / 1000)) {}

  // When a write of this size may begin. It takes its turn behind those that asked before.
  [[nodiscard]] Clock::time_point take_turn(std::int64_t bytes, Clock::time_point now) {
    const std::scoped_lock lock(mutex_);
    return now + bucket_.take(static_cast<std::size_t>(bytes), {now.time_since_epoch()});
  }

  using RateLimiter::Request;
  void Request(std::int64_t bytes, rocksdb::Env::IOPriority, rocksdb::Statistics*) override {
    std::this_thread::sleep_until(take_turn(bytes, Clock::now()));
  }
  void SetBytesPerSecond(std::int64_t bytes_per_second) override {
    const std::scoped_lock lock(mutex_);
    bucket_.set_rate(static_cast<std::uint64_t>(bytes_per_second));
  }
  [[nodiscard]] std::int64_t GetBytesPerSecond() const override {
    const std::scoped_lock lock(mutex_);
    return static_cast<std::int64_t>(bucket_.rate());
  }
  [[nodiscard]] std::int64_t GetSingleBurstBytes() const override { return step_bytes; }
  // The interface asks for statistics, which nobody reads.
  [[nodiscard]] std::int64_t GetTotalBytesThrough(rocksdb::Env::IOPriority) const override { return 0; }
  [[nodiscard]] std::int64_t GetTotalRequests(rocksdb::Env::IOPriority) const override { return 0; }

 private:
  // A writer that had to wait for a core may catch up by this much.
  static constexpr std::int64_t credit_ms = 8;

  mutable std::mutex mutex_;
  base::TokenBucket bucket_;
};

}  // namespace whitewater::kv
