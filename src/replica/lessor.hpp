// Lessor tracks the remaining time of each lease, and returns the commands that the leader must propose when a lease
// expires. Every member has a Lessor and counts from when it applied the grant or the last renewal. So a new leader
// neither expires a lease early nor resets it to its full TTL. MemberFsm owns the Lessor. It does no I/O, and changes
// leases only through the commands that it returns.
//
// These rules ensure that no lease expires early, whichever member leads:
// - A margin for clock drift is added to the TTL. It is one second plus a thousandth of the TTL, but at most a tenth of
//   the TTL.
// - A new leader adds one election timeout to the time that it counted as a follower.
// - Time during which no client could renew a lease does not count (LeaseClock).
// - After an outage, a lease gets its full TTL again, as in etcd. For a lease that is never renewed, the total
//   extension is bounded.
// - After a restart or a snapshot installation, a lease counts down from the time that was left at its last checkpoint.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "kv/leases.hpp"
#include "kv/store.hpp"
#include "replica/lease_clock.hpp"

namespace whitewater::replica {

struct LessorOptions {
  base::Duration election_timeout = base::seconds(1);
  // How often the remaining time of a lease is written to the log. Without checkpoints, repeated restarts could extend
  // a lease forever.
  base::Duration checkpoint_interval = base::seconds(300);
  // How long the leader waits for a proposed step of a lease's expiry to be applied. After that it assumes that the
  // proposal was lost, and proposes it again.
  base::Duration retry_after = base::seconds(3);
  // The rate limit for revoking expired leases. It lets clients' writes continue when many leases expire at once.
  std::int64_t revokes_per_second = 1000;
};

// A callback that decides whether an expired lease may be revoked now. While it returns false, it is called again at
// short intervals. `is_inherited` is true if this member has seen neither the lease's grant nor a renewal.
using MayEnd = std::function<bool(kv::LeaseId lease, bool is_inherited)>;

class Lessor {
 public:
  Lessor(LessorOptions options, base::Instant now) : options_(options), clock_(options.election_timeout, now) {}

  // Starts tracking all leases of a newly opened or installed store. A large number of leases is added in batches, one
  // batch per call of on_changes().
  void begin(const kv::LeaseTable& leases);
  void on_time(base::Instant now, const RaftState& raft);
  void set_refuses_renewals(bool refuses) { clock_.set_refuses_renewals(refuses); }
  void set_may_end(MayEnd may_end) { may_end_ = std::move(may_end); }
  void on_changes(const kv::LeaseTable& leases, std::span<const kv::LeaseChange> changes);
  // Returns the lease commands that the leader should propose now, or nothing on a follower. A command that gets lost
  // is returned again later.
  [[nodiscard]] std::vector<kv::Command> take_commands(const kv::LeaseTable& leases);

  // Returns the remaining TTL of the lease in seconds, or 0 if it has expired or does not exist.
  [[nodiscard]] std::int64_t remaining_seconds(const kv::LeaseTable& leases, kv::LeaseId id) const;
  // Returns the ids of all leases, ordered by expiry time with the earliest first.
  [[nodiscard]] std::vector<kv::LeaseId> by_expiry(const kv::LeaseTable& leases) const;

 private:
  using Time = LeaseClock::Time;
  struct Countdown {
    Time since{0};
    std::int64_t seconds = 0;  // The lease's remaining TTL in seconds, as of the time `since`.

    [[nodiscard]] Time deadline() const;
  };
  using Queue = std::set<std::pair<Time, kv::LeaseId>>;
  struct Count {
    Countdown countdown;  // The lease's remaining time as of its last renewal or checkpoint.
    Time renewed_at{0};   // The time of the last renewal, or the time at which this member started tracking the lease.
    std::int64_t ttl_seconds = 0;
    bool is_inherited = false;
    std::optional<Queue::iterator> place{};
    // The time at which the leader must next check this lease. It is a copy of the lease's sort key in `queue_`.
    Time queued_for{0};
  };
  // The timing state of each lease. No output depends on this map's iteration order.
  using Counts = boost::unordered_flat_map<kv::LeaseId, Count>;

  // Returns the lease's remaining time. A lease gets its full TTL again after a cluster outage, because its client
  // could not renew it. That extension is computed here on demand, so that the end of an outage does not have to update
  // every lease.
  [[nodiscard]] Countdown countdown_of(const Count& count) const;
  [[nodiscard]] Time end_of(const Count& count) const;
  [[nodiscard]] Time mark_time_of(const Count& count) const;
  // Returns the countdown of `lease`, even if begin() has not yet added the lease to `counts_`.
  [[nodiscard]] Countdown countdown_of(const kv::Lease& lease) const;
  [[nodiscard]] Count initial_count(const kv::Lease& lease) const;
  void enter_slice(const kv::LeaseTable& leases);
  void free_slice();
  void set_count(kv::LeaseId id, const Count& fresh);
  void schedule(kv::LeaseId id, Count& count, Time next);
  void forget(kv::LeaseId id);

  LessorOptions options_;
  LeaseClock clock_;
  MayEnd may_end_;
  bool is_leader_ = false;
  // The token bucket that limits the rate of revokes. Each revoke costs one second divided by `revokes_per_second`.
  base::Duration revoke_credit_{0};
  Counts counts_;
  Queue queue_;  // All leases, ordered by the time at which the leader must next check them.
  Time begun_at_{0};
  // Set while begin() is still adding leases in batches. Leases from this id on may not be in `counts_` yet.
  std::optional<kv::LeaseId> enter_from_;
  std::vector<Queue> retired_;  // The lease queues of stores that a snapshot has replaced. They are freed in batches.
};

}  // namespace whitewater::replica
