#include "discovery/refresh_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::discovery {

RefreshFsm::RefreshFsm(RefreshOptions options, base::Rng rng)
    : options_(options), rng_(rng), backoff_(options.looking_min, options.looking_max) {
  WW_ASSERT(options.looking_min > base::Duration(0));
  WW_ASSERT(options.formed_min > base::Duration(0));
  WW_ASSERT(options.jitter_percent < 100);
}

void RefreshFsm::on_formed(bool is_formed) {
  if (is_formed_ != is_formed) backoff_.reset();
  is_formed_ = is_formed;
}

void RefreshFsm::on_answer(base::Duration ttl, bool is_changed) {
  ttl_ = std::clamp(ttl, base::Duration(0), options_.formed_max);
  has_failed_ = false;
  if (is_changed) backoff_.reset();
}

void RefreshFsm::on_failure() { has_failed_ = true; }

base::Duration RefreshFsm::next_delay() {
  if (is_first_) {
    is_first_ = false;
    return options_.first_delay;
  }
  if (is_formed_) {
    // Once the cluster is formed, a failed lookup is not retried faster than `formed_min`, because the last known peers
    // stay valid.
    return with_jitter(has_failed_ ? options_.formed_min : std::max(options_.formed_min, ttl_));
  }
  return std::min(with_jitter(backoff_.take_wait()), options_.looking_cap);
}

base::Duration RefreshFsm::with_jitter(base::Duration delay) {
  const std::uint64_t j = options_.jitter_percent;
  // Once the cluster is formed, jitter only lengthens the delay, so that the DNS record's TTL has expired by the next
  // lookup.
  const auto percent = is_formed_ ? rng_.in_range(100, 100 + j) : rng_.in_range(100 - j, 100 + j);
  return delay / 100 * static_cast<std::int64_t>(percent);
}

}  // namespace whitewater::discovery
