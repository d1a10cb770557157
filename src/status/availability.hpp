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
  // The obstacles from here on never cause a request to be refused, so ServingState does not track them. The health
  // checks derive them from HealthInput.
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

// A class of requests, defined by the set of obstacles that make a member refuse them.
struct CallClass {
  std::uint32_t obstacles = 0;
  constexpr CallClass operator|(Obstacle more) const { return {obstacles | static_cast<std::uint32_t>(more)}; }
  constexpr CallClass operator|(CallClass more) const { return {obstacles | more.obstacles}; }
  [[nodiscard]] constexpr bool has(Obstacle one) const { return (obstacles & static_cast<std::uint32_t>(one)) != 0; }
};

namespace calls {

// The obstacles that block every API method, except the methods that an operator needs to examine a member and save its
// data (service::Dispatcher). With these obstacles, the member's data does not belong to the cluster that the client
// wants to reach.
inline constexpr CallClass any = CallClass() | Obstacle::outranked | Obstacle::diverged;
// The obstacles that block any use of the store. A read barrier, which makes a member catch up, is blocked only by
// these.
inline constexpr CallClass store = CallClass() | Obstacle::no_replica | Obstacle::store_damaged;
inline constexpr CallClass login = store | Obstacle::enabling_auth;
// The obstacles that block ordinary client requests. A member must catch up first, because a stale store could wrongly
// report that auth is off or that a key does not exist.
inline constexpr CallClass client = store | Obstacle::catching_up;
inline constexpr CallClass keys = client | Obstacle::standby_loading;
// The obstacles that block saving a snapshot. `outranked` and `diverged` are not among them, because an operator saves
// a snapshot of such a member before its data is discarded.
inline constexpr CallClass snapshot = client | Obstacle::disputed | Obstacle::read_only;
// The obstacles that block writes. Being a standby is not among them, because a standby forwards writes to its source
// cluster.
inline constexpr CallClass write = snapshot | any;
inline constexpr CallClass backup = write | Obstacle::standby_loading;
// The obstacles that block changes to users and fences. A standby refuses these requests instead of forwarding them to
// its source cluster.
inline constexpr CallClass never_forwarded = client | any | Obstacle::standby;

}  // namespace calls

// The obstacles that make a member unready but do not make it refuse the requests that still reach it. None of them can
// cause a wrong response.
inline constexpr CallClass served_anyway =
    CallClass() |
    // If a standby has fenced this cluster, a write is rejected when it is applied and not when it arrives, because
    // this member may not know yet that the fence was lifted.
    Obstacle::fenced |
    // The following obstacles cannot cause a wrong result, because writes and linearizable reads go through the leader
    // (or through a standby's source cluster), and fail if it is unreachable.
    Obstacle::stale_standby | Obstacle::not_member | Obstacle::learner | Obstacle::no_leader | Obstacle::behind |
    Obstacle::disk_stalled |
    // After damage or a store failure, only the requests that touch the faulty record fail.
    Obstacle::damage_reported | Obstacle::store_failed |
    // `unchecked` does not have to refuse requests, because the member also counts as catching up until the initial
    // check of its store has ended.
    Obstacle::unchecked |
    // An overloaded or draining member responds as long as it can, while its failing readiness probe directs new
    // clients to other members.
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
  // True if this is a standby that cannot serve current data. It is treated like a member without a leader.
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
    // Isolate the lowest set bit, which is the first obstacle that applies.
    return static_cast<Obstacle>(refusing & -refusing);
  }
  [[nodiscard]] constexpr bool serves(CallClass call) const { return obstacle_to(call) == Obstacle::none; }
};

}  // namespace whitewater::status
