// LeaseClock measures the time that counts towards the expiry of leases. It runs only while a client could renew a
// lease, as far as this member can tell. It also records when the last outage ended. The Lessor owns it. It does no I/O
// and knows nothing about individual leases.
//
// The clock stops while there is no leader, while the log is full, while entries are waiting but none is applied, and
// across a jump of the member's clock. An outage is such a stop that lasts more than half an election timeout and ends
// in an election. A leadership transfer is shorter than that, and so is an election that succeeds at the first attempt.
#pragma once

#include <optional>

#include "base/time.hpp"
#include "core/node.hpp"

namespace whitewater::replica {

struct RaftState {
  core::Term term{};
  // True if a leader is known and this member has applied an entry of that leader's term. If this member is the leader,
  // it must also be in contact with a majority.
  bool has_leader = false;
  bool is_leader = false;
  core::Index applied{};
  bool has_unapplied = false;  // True if the log holds entries after `applied`, whether or not they are committed.
};

[[nodiscard]] RaftState raft_state_of(const core::Node& node, core::Index applied);

class LeaseClock {
 public:
  using Time = base::Duration;  // A reading of this clock, which is the time for which it has run since its creation.

  LeaseClock(base::Duration election_timeout, base::Instant now)
      : election_timeout_(election_timeout), last_running_(now), last_progress_(now) {}

  void on_time(base::Instant now, const RaftState& raft);
  // Sets whether the cluster refuses lease renewals, as it does when the log is full. Time in which renewals are
  // refused does not count towards the expiry of leases.
  void set_refuses_renewals(bool refuses) { refuses_renewals_ = refuses; }

  [[nodiscard]] Time now() const { return time_; }
  [[nodiscard]] bool is_running() const { return is_running_; }
  // Returns this clock's reading at the moment when the current leader began to serve.
  [[nodiscard]] Time term_start() const { return term_start_; }
  // Returns this clock's reading at the end of the last outage, or zero if there has been no outage.
  [[nodiscard]] Time outage_end() const { return outage_end_; }
  // Returns the longest time that this member may take to notice that the cluster has lost its quorum, and so to stop
  // counting leases down. A leader without a majority steps down within two election timeouts. A follower that still
  // heard from that leader notices within two more.
  [[nodiscard]] base::Duration detection_time() const { return 4 * election_timeout_; }

 private:
  base::Duration election_timeout_;
  base::Instant last_running_;
  base::Instant last_progress_;  // The last time at which an entry was applied, or no entry was waiting to be applied.
  core::Index applied_;
  core::Term term_;  // The last Raft term in which leases were counting down.
  bool refuses_renewals_ = false;
  bool is_running_ = false;
  Time time_{0};
  Time term_start_{0};
  Time outage_end_{0};
  std::optional<Time> interrupted_at_;
};

}  // namespace whitewater::replica
