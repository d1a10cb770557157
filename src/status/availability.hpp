// The one answer to "may this member serve this call?" service::Guard gathers the ServingState. The services refuse by it;
// the probes, `doctor` and the cluster page report by it (health.hpp). A new state needs an Obstacle, its place in the call
// classes, and its words for clients (service/guard.cpp) and for operators (health.cpp). Pure, any thread.
#pragma once

#include <cstdint>

namespace whitewater::status {

// Where several apply, a client is told the first.
enum class Obstacle : std::uint16_t {
  none = 0,
  no_replica = 1U << 0U,
  store_damaged = 1U << 1U,
  catching_up = 1U << 2U,
  enabling_auth = 1U << 3U,
  disputed = 1U << 4U,
  read_only = 1U << 5U,
  standby_loading = 1U << 6U,
  standby = 1U << 7U,
  fenced = 1U << 8U,
};

// The calls that the same obstacles refuse.
struct CallClass {
  unsigned obstacles = 0;
  constexpr CallClass operator|(Obstacle more) const { return {obstacles | static_cast<unsigned>(more)}; }
};

namespace calls {

// Any use of the store. A read barrier, which makes a member catch up, needs no more than this.
inline constexpr CallClass store = CallClass() | Obstacle::no_replica | Obstacle::store_damaged;
inline constexpr CallClass login = store | Obstacle::enabling_auth;
// A store that has not caught up may say that auth is off, or that a key does not exist.
inline constexpr CallClass client = store | Obstacle::catching_up;
inline constexpr CallClass keys = client | Obstacle::standby_loading;
// A standby forwards these. A fence refuses them when they are applied, because this member may not know yet that it is lifted.
inline constexpr CallClass write = client | Obstacle::disputed | Obstacle::read_only;
inline constexpr CallClass backup = write | Obstacle::standby_loading;
// Changes of users and fences.
inline constexpr CallClass never_forwarded = client | Obstacle::standby;

}  // namespace calls

struct ServingState {
  bool has_replica = true;
  bool is_store_damaged = false;        // see service::ReplicaAccess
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
    const auto when = [](bool applies, Obstacle obstacle) { return applies ? static_cast<unsigned>(obstacle) : 0U; };
    const unsigned present = when(!has_replica, no_replica) | when(is_store_damaged, store_damaged) |
                             when(!has_caught_up && !serves_before_catch_up, catching_up) |
                             when(waits_for_auth, enabling_auth) | when(is_disputed, disputed) |
                             when(is_read_only, read_only) | when(is_loading, standby_loading) |
                             when(is_standby, standby) | when(is_fenced, fenced);
    const unsigned refusing = present & call.obstacles;
    return static_cast<Obstacle>(refusing & -refusing);  // the lowest bit
  }
  [[nodiscard]] constexpr bool serves(CallClass call) const { return obstacle_to(call) == Obstacle::none; }
};

}  // namespace whitewater::status
