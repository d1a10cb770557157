// LeaveFsm orders the steps by which a member leaves the cluster when an operator removes it (docs/decisions/0009). The
// order protects the member's clients. The member refuses no connection until the leader has agreed to the removal. It
// leaves the configuration only after it has answered every request, because a removed member gets no results for the
// proposals that it has forwarded.
//
// The class does no I/O. It takes the time and the leader's replies and returns the next step, which server/ending.cpp
// carries out. It runs on the replica's thread.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/error.hpp"
#include "base/time.hpp"

namespace whitewater::cluster {

enum class LeaveStep : std::uint8_t {
  // Fail the readiness probe, and tell clients in each response to connect elsewhere. This step lasts at least
  // LeaveAction::limit.
  turn_away,
  hand_over,  // Transfer the leadership, if this member is the leader.
  check,      // Ask the leader whether it would still accept the removal of this member.
  // Abandon the removal and serve clients again, because the leader would refuse to remove this member from the
  // cluster. This is a final state of LeaveFsm.
  stay,
  finish,  // Stop accepting connections, and answer the requests that are in progress.
  remove,  // Ask the leader to remove this member.
  // This member has been removed from the cluster and has answered every client request. This is a final state of
  // LeaveFsm.
  end,
  give_up,  // No leader has removed this member from the cluster in time. This is a final state of LeaveFsm.
};

struct LeaveAction {
  LeaveStep step = LeaveStep::turn_away;
  // The time allotted to the action in `step`, which is at least 1 ms.
  base::Duration limit{0};
  // The upper bound on the duration of LeaveStep::turn_away, in which a leaving member redirects its clients to other
  // members. That step ends sooner if no client request arrives for the period LeaveAction::limit.
  base::Duration longest{0};
};

class LeaveFsm {
 public:
  // `limit` is the timeout of `member remove`, and covers all steps up to the removal. `drain_delay` is the time that
  // load balancers need to stop sending clients to this member once it reports that it is not ready.
  LeaveFsm(base::Instant now, base::Duration limit, base::Duration drain_delay);

  // Returns the step to carry out now. Call it again when that step is complete.
  [[nodiscard]] LeaveAction next(base::Instant now);
  // Reports the leader's reply to this member's request to be removed from the cluster (LeaveStep::remove), or to the
  // dry run before it (LeaveStep::check). A missing reply does not count as a refusal.
  void on_answer(const base::Result<void>& answer);
  // Records that this member has been removed from the cluster, whether or not it requested that itself.
  void on_removed() { is_removed_ = true; }

 private:
  [[nodiscard]] LeaveStep after(LeaveStep done, base::Instant now) const;
  [[nodiscard]] base::Duration remaining(base::Instant now) const;

  base::Instant give_up_;
  base::Duration drain_delay_;
  LeaveStep step_ = LeaveStep::turn_away;
  bool has_begun_ = false;
  bool is_refused_ = false;
  bool is_finished_ = false;  // True once the `finish` step is complete, so no client is connected any more.
  bool is_removed_ = false;
};

// Returns true if the error `refusal` only means that the leader gave no decision, because it is unreachable or runs a
// version that does not know the request.
[[nodiscard]] bool is_unheard(boost::system::error_code refusal);

// The grace period after the timeout of `member remove`, during which the leaving member still retries its request to
// be removed. The member has already stopped serving clients at that point, so completing the removal is better than
// giving up.
inline constexpr base::Duration last_news_time = base::seconds(5);

}  // namespace whitewater::cluster
