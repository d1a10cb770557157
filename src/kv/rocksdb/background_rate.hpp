// BackgroundRate adjusts the limit on the write rate of flushes and compactions. The limit keeps their bursts from
// slowing down the Raft log's disk. It rises with the rate of incoming writes, because a fixed limit would also cap
// those writes. RocksdbBackend owns it and uses it on the store's thread.
#pragma once

#include <rocksdb/rate_limiter.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "kv/rocksdb/backend.hpp"

namespace whitewater::kv {

class BackgroundRate {
 public:
  using Clock = std::chrono::steady_clock;

  BackgroundRate(std::shared_ptr<rocksdb::RateLimiter> limiter, const RocksdbOptions& options)
      : limiter_(std::move(limiter)),
        rate_min_(options.background_bytes_per_second),
        factor_(options.background_factor) {}

  void on_written(Clock::time_point now, std::size_t bytes) {
    written_bytes_ += static_cast<std::int64_t>(bytes);
    const std::int64_t passed_ms = (now - counted_since_) / std::chrono::milliseconds(1);
    if (passed_ms < interval_ms) return;
    const std::int64_t rate = std::max(rate_min_, std::exchange(written_bytes_, 0) * 1000 / passed_ms * factor_);
    if (rate != limiter_->GetBytesPerSecond()) limiter_->SetBytesPerSecond(rate);
    counted_since_ = now;
  }

 private:
  static constexpr std::int64_t interval_ms = 250;

  std::shared_ptr<rocksdb::RateLimiter> limiter_;
  std::int64_t rate_min_;
  std::int64_t factor_;
  std::int64_t written_bytes_ = 0;
  Clock::time_point counted_since_;
};

}  // namespace whitewater::kv
