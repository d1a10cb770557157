#include "cluster/leave_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::cluster {

using base::Errc;

namespace {
// A member that is being removed first reports that it is not ready, and waits for its clients to move to other
// members. Both constants are multiples of the option drain_delay_ms. The wait ends once no request has arrived for
// `calm_drain_delays`, or after `drain_delays_max` in total. A short timeout of `member remove` shortens both.
//
// A removal waits longer than a normal shutdown, because the pod is not being deleted. Kubernetes keeps sending clients
// to the pod until its readiness probe has failed several times.
constexpr int calm_drain_delays = 3;
constexpr int drain_delays_max = 10;
}  // namespace

bool is_unheard(boost::system::error_code refusal) {
  return refusal.category() != base::error_category() || refusal == Errc::unsupported_version ||
         refusal == Errc::timed_out || refusal == Errc::connection_lost || refusal == Errc::not_found ||
         refusal == Errc::wrong_receiver;
}

LeaveFsm::LeaveFsm(base::Instant now, base::Duration limit, base::Duration drain_delay)
    : give_up_(now + limit), drain_delay_(drain_delay) {}

base::Duration LeaveFsm::remaining(base::Instant now) const {
  return std::max<base::Duration>(give_up_ - now, base::milliseconds(2));
}

LeaveAction LeaveFsm::next(base::Instant now) {
  WW_ASSERT(step_ != LeaveStep::stay);
  WW_ASSERT(step_ != LeaveStep::end);
  WW_ASSERT(step_ != LeaveStep::give_up);
  if (step_ == LeaveStep::finish) is_finished_ = true;
  if (is_removed_) {
    step_ = is_finished_ ? LeaveStep::end : LeaveStep::finish;
  } else if (has_begun_) {
    step_ = after(step_, now);
  }
  has_begun_ = true;
  const base::Duration half = remaining(now) / 2;
  if (step_ != LeaveStep::turn_away) return {step_, half, half};
  return {step_, std::min(calm_drain_delays * drain_delay_, half), std::min(drain_delays_max * drain_delay_, half)};
}

LeaveStep LeaveFsm::after(LeaveStep done, base::Instant now) const {
  switch (done) {
    case LeaveStep::turn_away:
      return LeaveStep::hand_over;
    case LeaveStep::hand_over:
      return is_finished_ ? LeaveStep::remove : LeaveStep::check;
    case LeaveStep::check:
      // The leader has just checked again whether this member can be removed. It refuses if, for example, another voter
      // has failed since the first check. This is the last step at which this member can go back to serving clients.
      return is_refused_ ? LeaveStep::stay : LeaveStep::finish;
    case LeaveStep::remove:
      if (is_refused_ || now >= give_up_ + last_news_time) return LeaveStep::give_up;
      return LeaveStep::hand_over;
    default:
      // This member has just answered its last client requests (LeaveStep::finish), and may have been elected leader
      // while doing so. Transfer the leadership once more before requesting the removal.
      return LeaveStep::hand_over;
  }
}

void LeaveFsm::on_answer(const base::Result<void>& answer) {
  WW_ASSERT(step_ == LeaveStep::check || step_ == LeaveStep::remove);
  if (step_ == LeaveStep::remove) {
    is_removed_ |= answer.has_value();
    // Only `no_voters` is a final refusal: this member is the last voter, so a retry cannot succeed.
    is_refused_ = answer.has_error() && answer.error() == Errc::no_voters;
  } else {
    is_refused_ = answer.has_error() && !is_unheard(answer.error());
  }
}

}  // namespace whitewater::cluster
