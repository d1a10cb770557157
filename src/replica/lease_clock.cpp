#include "replica/lease_clock.hpp"

#include <utility>

namespace whitewater::replica {

RaftState raft_state_of(const core::Node& node, core::Index applied) {
  const bool is_leader = node.role() == core::Role::leader;
  const bool is_in_contact =
      is_leader ? core::is_quorum(node.configuration(), [&](core::NodeId id) { return node.is_heard(id); })
                : !node.leader().is_zero();
  return {.term = node.term(),
          .has_leader = is_in_contact && node.log().term_at(applied) == node.term(),
          .is_leader = is_leader,
          .applied = applied,
          .has_unapplied = node.log().last_index() > applied};
}

void LeaseClock::on_time(base::Instant now, const RaftState& raft) {
  const base::Duration tolerance = election_timeout_ / 2;
  if (std::exchange(applied_, raft.applied) != raft.applied || !raft.has_unapplied) last_progress_ = now;
  const bool is_stuck = now - last_progress_ > tolerance;
  const bool was_running = std::exchange(is_running_, raft.has_leader && !is_stuck && !refuses_renewals_);
  if (!is_running_) return;

  const base::Duration passed = now - std::exchange(last_running_, now);
  if (passed > tolerance) {
    interrupted_at_ = time_;
  } else if (was_running && passed > Time{0}) {
    time_ += passed;
  }

  if (std::exchange(term_, raft.term) == raft.term) return;
  term_start_ = time_;
  // A new term has begun. If lease renewals were interrupted shortly before, treat this election as the end of an
  // outage. Allow detection_time() between the two events, because this member may need that long to notice that its
  // leader is lost.
  if (interrupted_at_ && time_ - *interrupted_at_ <= detection_time()) outage_end_ = time_;
}

}  // namespace whitewater::replica
