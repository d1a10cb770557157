// EvenRateLimiter spreads the writes of RocksDB's flushes and compactions evenly over time. A burst of writes would
// delay the next sync of the Raft log on the same disk. The class is thread-safe.
//
// Each writer sleeps until its own time slot. In RocksDB's built-in limiter, writers wake each other instead, and a
// lost wake-up stalls a flush forever (facebook/rocksdb issue 11742).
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

  // Reserves a time slot for a write of `bytes` after all earlier reservations, and returns the time at which the write
  // may begin.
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
  // RocksDB's interface requires these two statistics, but nothing reads them.
  [[nodiscard]] std::int64_t GetTotalBytesThrough(rocksdb::Env::IOPriority) const override { return 0; }
  [[nodiscard]] std::int64_t GetTotalRequests(rocksdb::Env::IOPriority) const override { return 0; }

 private:
  // The burst size, expressed as milliseconds of writing at the configured rate. It lets a writer catch up after a
  // short delay, such as a wait for a CPU core.
  static constexpr std::int64_t credit_ms = 8;

  mutable std::mutex mutex_;
  base::TokenBucket bucket_;
};

}  // namespace whitewater::kv
