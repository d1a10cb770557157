// Checks the invariants that a Node must satisfy after every step. check_basic() inspects a single state. The simulator
// also calls check_delta() to compare two successive states of one member. A failed check is a bug and aborts the
// process.
#pragma once

#include "core/node.hpp"

namespace whitewater::core {

struct Invariants {
  // A copy of the parts of a Node's state that check_delta() compares.
  struct Snapshot {
    HardState hard_state;
    Role role = Role::follower;
    Index committed;
    Index applied;
    Index last;
    Term last_term;
    bool is_store_damaged = false;
  };

  static void check_basic(const Node& node);
  [[nodiscard]] static Snapshot snapshot(const Node& node);
  // Asserts that the change from `earlier` to `later` is legal in Raft. Both must come from the same member, with no
  // restart between them.
  static void check_delta(const Snapshot& earlier, const Snapshot& later);
};

}  // namespace whitewater::core
