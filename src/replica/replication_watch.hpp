// ReplicationWatch detects a leader whose heartbeats reach the followers while its entries do not, for example because
// of a wrong MTU. CheckQuorum sees only the heartbeats, so such a leader would stay in office forever and commit
// nothing (docs/decisions/0008). MemberFsm owns this object, and it does no I/O.
#pragma once

#include "core/node.hpp"
#include "replica/sickness_fsm.hpp"

namespace whitewater::replica {

class ReplicationWatch {
 public:
  explicit ReplicationWatch(base::Duration election_timeout) : election_timeout_(election_timeout) {}

  // Call this at each tick. Returns true if this member leads and has to resign now.
  [[nodiscard]] bool on_tick(base::Instant now, const core::Node& node, const SicknessFsm& sickness);

 private:
  [[nodiscard]] base::Duration patience(const core::Node& node) const;

  base::Duration election_timeout_;
  base::Instant last_tick_;
  core::Term term_;
  // The highest index that a majority has held in this term. It is tracked here because Node::replicated_index() drops
  // when a follower reconnects.
  core::Index replicated_;
  // How long this leader has been unable to replicate new entries to a majority. If this grows too long, the leader
  // steps down. The count restarts while the other voters could not elect a working replacement.
  base::Duration stalled_{0};
};

}  // namespace whitewater::replica
