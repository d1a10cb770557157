#include "net/operator_reserve.hpp"

#include <algorithm>

namespace whitewater::net {

std::unique_ptr<OperatorReserve::Place> OperatorReserve::take(std::string_view address, bool is_local,
                                                              base::Instant now) {
  const std::scoped_lock lock(mutex_);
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

bool OperatorReserve::Place::admits(std::string_view path) {
  (reserve_.is_cure_(path) ? has_cured_ : has_strayed_) = true;
  return !has_strayed_;
}

}  // namespace whitewater::net
