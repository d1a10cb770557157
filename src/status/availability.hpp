// The one answer to "may this member serve this call?" Every state that makes a member unready is an Obstacle. The services
// refuse calls by these obstacles (service::Guard), and the probes, `doctor` and the cluster page report them (health.hpp).
// A new state needs an Obstacle, a place in a call class or in `served_anyway`, and its words for operators (health.cpp).
// If it refuses calls, it also needs its words for clients (service/guard.cpp). Pure, any thread.
#pragma once

#include <cstdint>

namespace whitewater::status {

// Where several apply, a client is told the first.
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
  // ServingState does not track the following ones, because they refuse no call. HealthInput has their facts.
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

// The calls that the same obstacles refuse.
struct CallClass {
  std::uint32_t obstacles = 0;
  constexpr CallClass operator|(Obstacle more) const { return {obstacles | static_cast<std::uint32_t>(more)}; }
  constexpr CallClass operator|(CallClass more) const { return {obstacles | more.obstacles}; }
  [[nodiscard]] constexpr bool has(Obstacle one) const { return (obstacles & static_cast<std::uint32_t>(one)) != 0; }
};

namespace calls {

// Every method of the API, except those with which an operator examines and saves a member (service::Dispatcher). With
// these obstacles the member's data is not that of the cluster which the client means.
inline constexpr CallClass any = CallClass() | Obstacle::outranked | Obstacle::diverged;
// Any use of the store. A read barrier, which makes a member catch up, needs no more than this.
inline constexpr CallClass store = CallClass() | Obstacle::no_replica | Obstacle::store_damaged;
inline constexpr CallClass login = store | Obstacle::enabling_auth;
// A store that has not caught up may say that auth is off, or that a key does not exist.
inline constexpr CallClass client = store | Obstacle::catching_up;
inline constexpr CallClass keys = client | Obstacle::standby_loading;
// An operator saves a snapshot of an outranked or diverged member before that member's data is given up.
inline constexpr CallClass snapshot = client | Obstacle::disputed | Obstacle::read_only;
// A standby forwards these.
inline constexpr CallClass write = snapshot | any;
inline constexpr CallClass backup = write | Obstacle::standby_loading;
// Changes of users and fences.
inline constexpr CallClass never_forwarded = client | any | Obstacle::standby;

}  // namespace calls

// With these obstacles a member is not ready, and still takes the calls that reach it. None of them can make an answer wrong.
inline constexpr CallClass served_anyway =
    CallClass() |
    // A fence refuses a write when it is applied, because this member may not know yet that the fence is lifted.
    Obstacle::fenced |
    // A write or a linearizable read goes through the leader, or through the source of a standby, and fails without it.
    Obstacle::stale_standby | Obstacle::not_member | Obstacle::learner | Obstacle::no_leader | Obstacle::behind |
    Obstacle::disk_stalled |
    // Only a call that meets the faulty record fails.
    Obstacle::damage_reported | Obstacle::store_failed |
    // Until the initial check has ended, the member also counts as catching up.
    Obstacle::unchecked |
    // The member answers as long as it can, while the probes send new clients elsewhere.
    Obstacle::overloaded | Obstacle::draining;

inline constexpr CallClass refusing_obstacles = calls::backup | calls::login | calls::never_forwarded;
static_assert((refusing_obstacles.obstacles ^ served_anyway.obstacles) == (1U << obstacle_count) - 1,
              "each obstacle either refuses calls or is in served_anyway");

struct ServingState {
  bool has_replica = true;
  bool is_store_damaged = false;        // see service::ReplicaAccess
  bool is_outranked = false;            // another cluster under the same service stays, and this one has to go
  bool is_diverged = false;             // the other members hold another history, so this one can follow none of them
  bool has_caught_up = true;            // with what was committed when this run first heard a leader
  bool serves_before_catch_up = false;  // the option of that name
  bool waits_for_auth = false;          // root_password_file is set, and auth is not enabled yet
  bool is_disputed = false;             // the members' data differ, and no majority agrees
  bool is_read_only = false;            // damage has stopped the writes of a member that is alone
  bool is_standby = false;
  bool is_loading = false;  // a standby, whose keys are no state that its source ever had
  bool is_stale = false;    // a standby that cannot serve current data. It counts as a member without a leader
  bool is_fenced = false;   // by a standby, which has raised the alarm CORRUPT

  [[nodiscard]] constexpr Obstacle obstacle_to(CallClass call) const {
    using enum Obstacle;
    const auto when = [](bool applies, Obstacle one) { return applies ? static_cast<std::uint32_t>(one) : 0U; };
    // A diverged member never catches up, so its own store is the newest that there is of its history.
    const std::uint32_t present =
        when(!has_replica, no_replica) | when(is_store_damaged, store_damaged) | when(is_outranked, outranked) |
        when(is_diverged && !serves_before_catch_up, diverged) |
        when(!has_caught_up && !serves_before_catch_up && !is_diverged, catching_up) |
        when(waits_for_auth, enabling_auth) | when(is_disputed, disputed) | when(is_read_only, read_only) |
        when(is_loading, standby_loading) | when(is_standby, standby) | when(is_fenced, fenced);
    const std::uint32_t refusing = present & call.obstacles;
    return static_cast<Obstacle>(refusing & -refusing);  // the lowest bit
  }
  [[nodiscard]] constexpr bool serves(CallClass call) const { return obstacle_to(call) == Obstacle::none; }
};

}  // namespace whitewater::status
