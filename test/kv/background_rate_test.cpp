#include "kv/rocksdb/background_rate.hpp"

#include "catch.hpp"
#include "kv/rocksdb/even_rate_limiter.hpp"

namespace whitewater::kv::test {

TEST_CASE("0019: the limit on background writes rises with the writes, and returns") {
  constexpr std::int64_t mib = 1 << 20;
  RocksdbOptions options;
  options.background_factor = 4;
  const auto limiter = std::make_shared<EvenRateLimiter>(64 * mib);
  BackgroundRate rate(limiter, options);
  auto now = BackgroundRate::Clock::now();
  const auto limit_after_a_second_of = [&](std::int64_t bytes) {
    for (int i = 0; i < 8; ++i)
      rate.on_written(now += std::chrono::milliseconds(125), static_cast<std::size_t>(bytes / 8));
    return limiter->GetBytesPerSecond();
  };
  CHECK(limit_after_a_second_of(8 * mib) == 64 * mib);
  CHECK(limit_after_a_second_of(100 * mib) == 400 * mib);
  CHECK(limit_after_a_second_of(mib) == 64 * mib);
}

}  // namespace whitewater::kv::test
