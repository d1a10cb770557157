// Lessor: counts the time of leases, and says what the leader has to propose when it runs out. Every member has one and
// counts from when it applied a grant or a renewal, so that a new leader neither ends a lease early nor gives it its
// whole time again. Owned by MemberFsm. Pure. It changes no lease: the commands that it asks for do.
//
// No lease ends early, whichever member leads:
// - A margin is added to its time, because clocks drift apart: a second and a thousandth of the TTL, but at most a tenth.
// - A new leader adds an election time-out to what it counted as a follower.
// - Time in which no holder could renew does not count (LeaseClock).
// - After an outage a lease has its whole TTL again, as in etcd. Outages prolong a lease that is not renewed only so far.
// - After a restart, or from a snapshot, a lease counts anew from what was left at its last checkpoint.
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
  base::Duration checkpoint_interval = base::seconds(300);  // without them, restarts could renew a lease for ever
  base::Duration retry_after = base::seconds(3);            // when a command of this lessor had no effect
  std::int64_t revokes_per_second = 1000;                   // so that clients' writes go on when many leases expire
};

// Asked before a lease that has run out is revoked, and again a little later while it says no. `is_inherited`: this member has
// seen neither the grant nor a renewal.
using MayEnd = std::function<bool(kv::LeaseId lease, bool is_inherited)>;

class Lessor {
 public:
  Lessor(LessorOptions options, base::Instant now) : options_(options), clock_(options.election_timeout, now) {}

  // All leases of a store that this member begins with. Many are entered in slices, one in each on_changes().
  void begin(const kv::LeaseTable& leases);
  void on_time(base::Instant now, const RaftState& raft);
  void set_refuses_renewals(bool refuses) { clock_.set_refuses_renewals(refuses); }
  void set_may_end(MayEnd may_end) { may_end_ = std::move(may_end); }
  void on_changes(const kv::LeaseTable& leases, std::span<const kv::LeaseChange> changes);
  // What the leader proposes now; nothing on a follower. What is lost is asked for again later.
  [[nodiscard]] std::vector<kv::Command> take_commands(const kv::LeaseTable& leases);

  // Of the lease's time; 0 when it is over, or when there is no such lease.
  [[nodiscard]] std::int64_t remaining_seconds(const kv::LeaseTable& leases, kv::LeaseId id) const;
  // The next to expire first.
  [[nodiscard]] std::vector<kv::LeaseId> by_expiry(const kv::LeaseTable& leases) const;

 private:
  using Time = LeaseClock::Time;
  struct Countdown {
    Time since{0};
    std::int64_t seconds = 0;  // left then

    [[nodiscard]] Time deadline() const;
  };
  using Queue = std::set<std::pair<Time, kv::LeaseId>>;
  struct Count {
    Countdown countdown;  // from the last renewal or checkpoint
    Time renewed_at{0};   // or when this member began with the lease
    std::int64_t ttl_seconds = 0;
    bool is_inherited = false;
    std::optional<Queue::iterator> place{};
    Time queued_for{0};  // as its place says
  };
  using Counts = boost::unordered_flat_map<kv::LeaseId, Count>;  // its order reaches no output

  // With what the last outage adds. Computed on demand, so that the end of an outage visits no lease.
  [[nodiscard]] Countdown countdown_of(const Count& count) const;
  [[nodiscard]] Time end_of(const Count& count) const;
  [[nodiscard]] Time mark_time_of(const Count& count) const;
  // Also of a lease that begin() has not entered yet.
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
  base::Duration revoke_credit_{0};  // each revoke costs a second divided by their rate
  Counts counts_;
  Queue queue_;  // by when the leader has to do something about each lease
  Time begun_at_{0};
  std::optional<kv::LeaseId> enter_from_;  // the store's leases from this id on may have no count yet
  std::vector<Queue> retired_;             // of stores that a snapshot has replaced
};

}  // namespace whitewater::replica
