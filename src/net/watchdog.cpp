#include "net/watchdog.hpp"

#include <utility>

#include "base/assert.hpp"
#include "net/memory_share.hpp"

namespace whitewater::net {

Watchdog::~Watchdog() { WW_ASSERT_MSG(armed_.empty(), "a Watchdog outlives the connections that it watches"); }

Awaitable<void> Watchdog::run() {
  for (;;) {
    co_await sleep_aligned(watchdog_tick);
    on_tick(now());
  }
}

void Watchdog::on_tick(base::Instant time) {
  // The expired ones leave first: what they call may arm, disarm or destroy any other deadline.
  decltype(armed_) expired;
  for (auto deadline = armed_.begin(); deadline != armed_.end();) {
    auto& current = *deadline++;
    current.is_early_ =
        current.held_in_ != nullptr && current.held_in_->is_tight() && time - current.armed_at_ >= stall_limit;
    if (current.at_ > time && !current.is_early_) continue;
    current.unlink();
    expired.push_back(current);
  }
  while (!expired.empty()) expired.front().expire();
}

Deadline::Deadline(Watchdog& watchdog, std::function<void()> on_expired)
    : watchdog_(watchdog), on_expired_(std::move(on_expired)) {}

void Deadline::arm(base::Duration limit, const MemoryShare* held_in) {
  armed_at_ = now();
  at_ = armed_at_ + limit;
  held_in_ = held_in;
  if (!is_linked()) watchdog_.armed_.push_back(*this);
}

void Deadline::expire() {
  disarm();
  has_expired_ = true;
  on_expired_();
}

void Deadline::disarm() {
  if (is_linked()) unlink();
}

}  // namespace whitewater::net
