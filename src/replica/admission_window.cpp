#include "replica/admission_window.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::replica {
namespace {

constexpr std::size_t window_cost_max = 256UL << 20;
constexpr base::Duration wide_queueing_delay = base::milliseconds(10);
constexpr base::Duration round_trip_lifetime = base::seconds(1);
constexpr base::Duration applied_period = base::milliseconds(250);
// The clients of other members count as low-volume if they write less than 1/`modest_part` as much as this member's
// clients do.
constexpr std::size_t modest_part = 8;

}  // namespace

void AdmissionWindow::on_full(base::Instant now) {
  if (!measurement_) measurement_ = {now};
  measurement_->is_full = true;
}

void AdmissionWindow::on_modest_client(base::Instant now) {
  // A low-volume client has just appeared, and its requests would queue in the log behind another client's flood. Drain
  // that queue by dropping the limit on work in flight (`size_`) to its minimum.
  if (!narrow_until_) {
    size_ = narrow_cost_min;
    measurement_.reset();
  }
  narrow_until_ = now + narrow_time;
}

void AdmissionWindow::on_applied(base::Instant now, std::size_t own_cost, std::size_t others_cost) {
  applied_.own_cost += own_cost;
  applied_.others_cost += others_cost;
  if (now - applied_.began < applied_period) return;
  const Applied period = std::exchange(applied_, {now});
  if (period.others_cost > 0 && period.others_cost * modest_part < period.own_cost) on_modest_client(now);
}

// Updates the estimate of a request's latency without queueing. Any sample may lower it. Only samples taken with little
// work in flight may raise it, because the others include queueing time. If the latency really rises, the limit on work
// in flight shrinks until such samples occur.
void AdmissionWindow::note_latency(base::Instant now, base::Duration latency, std::size_t under_way) {
  round_trip_ = std::min(latency, round_trip_.value_or(latency));
  if (under_way <= narrow_cost_min || size_ == size_min())
    next_round_trip_ = std::min(latency, next_round_trip_.value_or(latency));
  if (now - round_trip_renewed_at_ < round_trip_lifetime) return;
  round_trip_renewed_at_ = now;
  if (next_round_trip_) round_trip_ = std::exchange(next_round_trip_, std::nullopt);
}

void AdmissionWindow::on_done(base::Instant now, std::size_t cost, base::Duration latency, std::size_t under_way) {
  note_latency(now, latency, under_way);
  if (narrow_until_ && now >= *narrow_until_) narrow_until_.reset();
  size_ = std::max(size_, size_min());
  // Discard the measurement if no request had to wait. The completion rate then reflects the clients' demand and not
  // the cluster's capacity.
  if (measurement_ && !measurement_->is_full) measurement_.reset();
  if (!measurement_) return;
  measurement_->is_full = false;
  measurement_->done_cost += cost;
  const base::Duration target = 2 * *round_trip_ + (narrow_until_ ? base::Duration(0) : wide_queueing_delay);
  const base::Duration elapsed = now - measurement_->began;
  if (elapsed <= target) return;
  const double share = static_cast<double>(target.count()) / static_cast<double>(elapsed.count());
  const auto fitting = static_cast<std::size_t>(static_cast<double>(measurement_->done_cost) * share);
  // The limit on work in flight shrinks by at most half at a time, so that a single disk stall does not collapse it.
  size_ = std::clamp(std::max(fitting, size_ / 2), size_min(), window_cost_max);
  measurement_.reset();
}

}  // namespace whitewater::replica
