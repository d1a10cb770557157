// This file is the only place that decides whether this member may serve a request. Every state that makes a member
// unready is an Obstacle. The services refuse requests based on these obstacles (service::Guard). The probes, `doctor`
// and the cluster's web page report them (health.hpp).
//
// To add a state:
// 1. Add an Obstacle, and list it in a CallClass or in `served_anyway`.
// 2. Add its message for operators (health.cpp).
// 3. If it refuses requests, add its message for clients (service/guard.cpp).
//
// The code does no I/O and may run on any thread.
#pragma once

#include <cstdint>

namespace whitewater::status {

// The states that make a member unready or make it refuse requests, as bit flags. If several apply, the client gets the
// error for the first one in this list.
enum class Obstacle : std::uint32_t {
  none = 0,
  no_replica = 1U << 0U,
  store_damaged = 1U << 1U,
  outranked = 1U << 2U,
  diverged = 1U << 3U,
  catching_up = 1U << 4U,
  enabling_auth = 1U << 5U,
  disputed = 1U << 6U,
  read_only = 1U << 7U,
  standby_loading = 1U << 8U,
  standby = 1U << 9U,
  fenced = 1U << 10U,
  // `stale_standby` and all later values only make the member unready, and never make it refuse a request. So
  // ServingState does not track them, and the health checks derive them from HealthInput.
  stale_standby = 1U << 11U,
  damage_reported = 1U << 12U,
  store_failed = 1U << 13U,
  not_member = 1U << 14U,
  learner = 1U << 15U,
  no_leader = 1U << 16U,
  behind = 1U << 17U,
  unchecked = 1U << 18U,
  disk_stalled = 1U << 19U,
  overloaded = 1U << 20U,
  draining = 1U << 21U,
};
inline constexpr unsigned obstacle_count = 22;

// A class of requests, such as writes. It is defined by the set of member states (Obstacle flags) in which a member
// refuses those requests.
struct CallClass {
  std::uint32_t obstacles = 0;
  constexpr CallClass operator|(Obstacle more) const { return {obstacles | static_cast<std::uint32_t>(more)}; }
  constexpr CallClass operator|(CallClass more) const { return {obstacles | more.obstacles}; }
  [[nodiscard]] constexpr bool has(Obstacle one) const { return (obstacles & static_cast<std::uint32_t>(one)) != 0; }
};

namespace calls {

// The states in which a member's data does not belong to the cluster that clients want to reach. The member then
// refuses every API method, except those that an operator needs to examine it and save its data (service::Dispatcher).
inline constexpr CallClass any = CallClass() | Obstacle::outranked | Obstacle::diverged;
// The states in which a member cannot use its store at all. Catching up with the leader is not one of them, so a member
// that lags can still accept a linearizable read and wait for the read index.
inline constexpr CallClass store = CallClass() | Obstacle::no_replica | Obstacle::store_damaged;
inline constexpr CallClass login = store | Obstacle::enabling_auth;
// The states in which a member refuses ordinary client requests: its store is unusable, or it is still catching up
// after a start. A stale store could wrongly report that auth is off or that a key does not exist.
inline constexpr CallClass client = store | Obstacle::catching_up;
inline constexpr CallClass keys = client | Obstacle::standby_loading;
// The states in which a member refuses to save a snapshot. `diverged` (a forked log) and `outranked` (a duplicate
// cluster that must be discarded) are left out on purpose, so that an operator can save the data before deleting it.
inline constexpr CallClass snapshot = client | Obstacle::disputed | Obstacle::read_only;
// The states in which a member refuses writes: all states that block a snapshot, plus those that block every method
// (`any`). Being a standby is not among them, because a standby forwards writes to its source cluster.
inline constexpr CallClass write = snapshot | any;
inline constexpr CallClass backup = write | Obstacle::standby_loading;
// The states in which a member refuses requests that change users or the CORRUPT alarm. They include being a standby,
// because a standby cannot forward these requests to its source cluster.
inline constexpr CallClass never_forwarded = client | any | Obstacle::standby;

}  // namespace calls

// The states in which a member fails its readiness probe but does not refuse requests up front. Serving in these states
// is safe, because a request either gets a correct response or fails later.
inline constexpr CallClass served_anyway =
    CallClass() |
    // `fenced` means that a standby cluster has blocked writes here in order to take over. This member may lag and not
    // know that the block was lifted. So it proposes each write anyway, and the store rejects the write at apply time
    // if the block is still in place.
    Obstacle::fenced |
    // In the following states a member lags or is cut off, but can safely keep serving. Its writes and linearizable
    // reads go through the leader, or through a standby's source cluster, so they either succeed correctly or fail.
    Obstacle::stale_standby | Obstacle::not_member | Obstacle::learner | Obstacle::no_leader | Obstacle::behind |
    Obstacle::disk_stalled |
    // A damaged record or a failed store read affects only the requests that touch that record. The member keeps
    // serving all others.
    Obstacle::damage_reported | Obstacle::store_failed |
    // `unchecked` means that the member is waiting for the startup comparison of its store with its peers' stores.
    // Requests are refused during that wait anyway, because the member also has the state `catching_up`.
    Obstacle::unchecked |
    // `overloaded` and `draining` refuse nothing, because the member should serve its existing clients as long as it
    // can. Its failing readiness probe directs new clients to other members.
    Obstacle::overloaded | Obstacle::draining;

inline constexpr CallClass refusing_obstacles = calls::backup | calls::login | calls::never_forwarded;
static_assert((refusing_obstacles.obstacles ^ served_anyway.obstacles) == (1U << obstacle_count) - 1,
              "each obstacle either refuses calls or is in served_anyway");

struct ServingState {
  bool has_replica = true;
  // True if the store is damaged, or if its repaired copy has not caught up yet (see service::ReplicaAccess).
  bool is_store_damaged = false;
  // True if a second cluster runs under the same service and takes precedence, so that this member's cluster has to be
  // given up.
  bool is_outranked = false;
  // True if this member's log has forked from that of the other members, so that it cannot follow any of them.
  bool is_diverged = false;
  // True once the member has applied everything that was committed when it first heard from a leader after its start.
  bool has_caught_up = true;
  // The option serves_before_catch_up, which lets a member serve clients before it has caught up.
  bool serves_before_catch_up = false;
  bool waits_for_auth = false;  // True if root_password_file is set but auth is not enabled yet.
  bool is_disputed = false;     // True if the members' stores differ and no majority agrees on which one is right.
  // True if this is the only member of its cluster, and it has stopped accepting writes because its store is damaged.
  bool is_read_only = false;
  bool is_standby = false;
  // True while a standby is loading data from its source cluster. Its keys then form a state that the source never had.
  bool is_loading = false;
  // True if this member belongs to a standby cluster and cannot get current data from the cluster that it replicates.
  // It is then treated like a member without a leader.
  bool is_stale = false;
  bool is_fenced = false;  // True if a standby has fenced this cluster by raising the CORRUPT alarm.

  [[nodiscard]] constexpr Obstacle obstacle_to(CallClass call) const {
    using enum Obstacle;
    const auto when = [](bool applies, Obstacle one) { return applies ? static_cast<std::uint32_t>(one) : 0U; };
    // A diverged member is not reported as catching up, because it never will catch up. Its own store is already the
    // newest state of its branch of the history.
    const std::uint32_t present =
        when(!has_replica, no_replica) | when(is_store_damaged, store_damaged) | when(is_outranked, outranked) |
        when(is_diverged && !serves_before_catch_up, diverged) |
        when(!has_caught_up && !serves_before_catch_up && !is_diverged, catching_up) |
        when(waits_for_auth, enabling_auth) | when(is_disputed, disputed) | when(is_read_only, read_only) |
        when(is_loading, standby_loading) | when(is_standby, standby) | when(is_fenced, fenced);
    const std::uint32_t refusing = present & call.obstacles;
    // Isolate the lowest set bit. If several member states refuse the request, this picks the one that comes first in
    // the enum Obstacle.
    return static_cast<Obstacle>(refusing & -refusing);
  }
  [[nodiscard]] constexpr bool serves(CallClass call) const { return obstacle_to(call) == Obstacle::none; }
};

}  // namespace whitewater::status
