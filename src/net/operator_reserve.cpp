#include "net/operator_reserve.hpp"

#include <algorithm>

namespace whitewater::net {

std::unique_ptr<OperatorReserve::Place> OperatorReserve::take(std::string_view address, bool is_local,
                                                              base::Instant now) {
  const std::scoped_lock lock(mutex_);
  if (is_local && local_refusals_ > 0 && now < local_refusals_end_) {
    --local_refusals_;
    return nullptr;
  }
  if (places_ == places_max) return nullptr;
  base::Instant* paid_until = nullptr;
  if (!is_local) {
    paid_until = &paid_until_.at(std::hash<std::string_view>()(address) % paid_until_.size());
    const base::Instant next = std::max(*paid_until, now) + trial_interval;
    if (remote_places_ == remote_places_max || next - now > trials_max * trial_interval) return nullptr;
    *paid_until = next;
    ++remote_places_;
  }
  ++places_;
  return std::make_unique<Place>(*this, paid_until);
}

OperatorReserve::Place::~Place() {
  const std::scoped_lock lock(reserve_.mutex_);
  --reserve_.places_;
  if (paid_until_ == nullptr) return;
  --reserve_.remote_places_;
  if (has_cured_ && !has_strayed_) *paid_until_ = {};
}

bool OperatorReserve::Place::admits(std::string_view path, base::Instant now) {
  (reserve_.is_cure_(path) ? has_cured_ : has_strayed_) = true;
  if (has_strayed_) on_wasted(now);
  return !has_strayed_;
}

bool OperatorReserve::Place::expires(base::Instant idle_since, base::Instant now) {
  const bool is_local_trial = paid_until_ == nullptr && !has_cured_;
  if (now - idle_since <= (is_local_trial ? local_trial_time : idle_time_max)) return false;
  on_wasted(now);
  return true;
}

void OperatorReserve::Place::on_wasted(base::Instant now) {
  if (paid_until_ != nullptr) return;
  const std::scoped_lock lock(reserve_.mutex_);
  reserve_.local_refusals_ = (now < reserve_.local_refusals_end_ ? reserve_.local_refusals_ : 0) + 1;
  reserve_.local_refusals_end_ = now + reconnect_time;
}

}  // namespace whitewater::net
