#include "kv/rocksdb/even_rate_limiter.hpp"

#include <future>

#include "catch.hpp"
#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/tuning.hpp"

namespace whitewater::kv::test {

TEST_CASE("background writes take even turns, and a pause earns only a short burst") {
  using std::chrono::milliseconds;
  constexpr std::int64_t bytes_of_a_millisecond = 1000;
  EvenRateLimiter limiter(1000 * bytes_of_a_millisecond);
  auto now = EvenRateLimiter::Clock::now();
  CHECK(limiter.take_turn(8 * bytes_of_a_millisecond, now) == now);
  CHECK(limiter.take_turn(4 * bytes_of_a_millisecond, now) == now + milliseconds(4));
  CHECK(limiter.take_turn(4 * bytes_of_a_millisecond, now) == now + milliseconds(8));
  limiter.SetBytesPerSecond(2000 * bytes_of_a_millisecond);
  CHECK(limiter.take_turn(4 * bytes_of_a_millisecond, now) == now + milliseconds(10));
  now += std::chrono::hours(1);
  CHECK(limiter.take_turn(20 * bytes_of_a_millisecond, now) == now + milliseconds(2));
}

// RocksDB 7.8's limiter, with a period of a millisecond, leaves one of the two waiting within some dozens of rounds.
TEST_CASE("a flush and a compaction that wait for their turns both go on") {
  RocksdbOptions options;
  options.background_bytes_per_second = 1000 * EvenRateLimiter::step_bytes;
  const auto limiter = make_salvage_options(options).rate_limiter;
  const auto write = [&](rocksdb::Env::IOPriority priority, int after_us) {
    std::this_thread::sleep_for(std::chrono::microseconds(after_us));
    return limiter->RequestToken(1UL << 20, 0, priority, nullptr, rocksdb::RateLimiter::OpType::kWrite);
  };
  for (int round = 0; round < 200; ++round) {
    auto flush = std::async(std::launch::async, write, rocksdb::Env::IO_HIGH, 0);
    CHECK(write(rocksdb::Env::IO_LOW, 5 * round) == EvenRateLimiter::step_bytes);
    CHECK(flush.get() == EvenRateLimiter::step_bytes);
  }
}

}  // namespace whitewater::kv::test
