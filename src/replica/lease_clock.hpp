// LeaseClock measures the time that counts towards the expiry of leases. It runs only while a client could renew a
// lease, as far as this member can tell. It stops while there is no leader, while the log is full, while entries are
// waiting but none is applied, and across a jump of the member's clock.
//
// It also records when the last outage ended, because leases then get their full TTL again. An outage is a stop of more
// than half an election timeout, followed by an election. A quick change of leader, such as a leadership transfer, is
// not an outage.
//
// The Lessor owns this object. It does no I/O and knows nothing about individual leases.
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
  // A LeaseClock reading. It is the time since the LeaseClock was created, minus the periods in which clients could not
  // renew leases.
  using Time = base::Duration;

  LeaseClock(base::Duration election_timeout, base::Instant now)
      : election_timeout_(election_timeout), last_running_(now), last_progress_(now) {}

  void on_time(base::Instant now, const RaftState& raft);
  // Sets whether the cluster refuses lease renewals, as it does when the log is full. Time in which renewals are
  // refused does not count towards the expiry of leases.
  void set_refuses_renewals(bool refuses) { refuses_renewals_ = refuses; }

  [[nodiscard]] Time now() const { return time_; }
  [[nodiscard]] bool is_running() const { return is_running_; }
  // Returns the value that now() had when the current leader began to serve.
  [[nodiscard]] Time term_start() const { return term_start_; }
  // Returns the value that now() had when the cluster last recovered from an outage, or zero if it never had one. An
  // outage is a period in which leases could not be renewed, followed by an election.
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
