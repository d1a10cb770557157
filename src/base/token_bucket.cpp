#include "base/token_bucket.hpp"

#include "base/assert.hpp"

namespace whitewater::base {
namespace {

constexpr std::uint64_t ns_per_s = 1'000'000'000;
constexpr std::uint64_t rate_max = 1'000'000'000'000;
// The limit for one take(), chosen so that its product with ns_per_s fits into 64 bits.
constexpr std::size_t take_bytes_max = 1UL << 30;

}  // namespace

TokenBucket::TokenBucket(std::uint64_t rate_bytes_per_s, std::size_t burst_bytes) {
  set_rate(rate_bytes_per_s);
  burst_ = cost(burst_bytes);
}

void TokenBucket::set_rate(std::uint64_t rate_bytes_per_s) {
  WW_ASSERT(rate_bytes_per_s > 0);
  WW_ASSERT(rate_bytes_per_s <= rate_max);
  rate_bytes_per_s_ = rate_bytes_per_s;
}

Duration TokenBucket::cost(std::size_t size_bytes) const {
  WW_ASSERT(size_bytes <= take_bytes_max);
  // Round up, so that many small calls of take() cannot add up to more than the configured rate.
  return Duration((size_bytes * ns_per_s + rate_bytes_per_s_ - 1) / rate_bytes_per_s_);
}

Duration TokenBucket::take(std::size_t size_bytes, Instant now) {
  const auto earliest = now - burst_;
  if (!is_started_ || paid_until_ < earliest) paid_until_ = earliest;
  is_started_ = true;
  paid_until_ = paid_until_ + cost(size_bytes);
  return paid_until_ > now ? paid_until_ - now : Duration(0);
}

}  // namespace whitewater::base
