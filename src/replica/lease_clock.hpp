// LeaseClock: the time that counts against leases. It runs only while a holder could renew, as far as this member can
// tell, and it notes when an outage has ended. Owned by the Lessor. Pure. It knows no lease.
//
// It stands still without a leader, while the log is full, while entries wait and none is applied, and over a gap in the
// member's clock. An outage is such an interruption, of more than half an election time-out, that ends in an election. A
// leadership transfer is shorter than that, and so is an election that succeeds at the first attempt.
#pragma once

#include <optional>

#include "base/time.hpp"
#include "core/node.hpp"

namespace whitewater::replica {

struct RaftState {
  core::Term term{};
  // A leader is known, and an entry of its term is applied here. The leader itself also hears a majority.
  bool has_leader = false;
  bool is_leader = false;
  core::Index applied{};
  bool has_unapplied = false;  // the log holds later entries, committed or not
};

[[nodiscard]] RaftState raft_state_of(const core::Node& node, core::Index applied);

class LeaseClock {
 public:
  using Time = base::Duration;  // counted since the clock was made

  LeaseClock(base::Duration election_timeout, base::Instant now)
      : election_timeout_(election_timeout), last_running_(now), last_progress_(now) {}

  void on_time(base::Instant now, const RaftState& raft);
  // The clock stands still while the cluster refuses renewals, as it does when the log is full.
  void set_refuses_renewals(bool refuses) { refuses_renewals_ = refuses; }

  [[nodiscard]] Time now() const { return time_; }
  [[nodiscard]] bool is_running() const { return is_running_; }
  // When the newest leader began to serve.
  [[nodiscard]] Time term_start() const { return term_start_; }
  // Zero before the first outage.
  [[nodiscard]] Time outage_end() const { return outage_end_; }
  // How long the clock may run on into an outage. A leader without a majority steps down within two election time-outs,
  // and a follower that still heard it waits for less than two more.
  [[nodiscard]] base::Duration detection_time() const { return 4 * election_timeout_; }

 private:
  base::Duration election_timeout_;
  base::Instant last_running_;
  base::Instant last_progress_;  // an entry was applied, or none waited
  core::Index applied_;
  core::Term term_;  // in which the clock last ran
  bool refuses_renewals_ = false;
  bool is_running_ = false;
  Time time_{0};
  Time term_start_{0};
  Time outage_end_{0};
  std::optional<Time> interrupted_at_;
};

}  // namespace whitewater::replica
