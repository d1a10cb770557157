// ReplicationWatch: finds a leader whose heartbeats arrive while its entries do not, as on a path with a wrong MTU. CheckQuorum
// sees only the heartbeats, so such a leader would stay for ever and commit nothing (docs/decisions/0008). Pure; a part of the MemberFsm.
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
  core::Index replicated_;  // the most that a majority has held in this term; a new connection lowers the node's count
  base::Duration stalled_{0};  // time without progress during which the others could have gone on without this leader
};

}  // namespace whitewater::replica
