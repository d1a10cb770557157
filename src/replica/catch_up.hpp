// CatchUp: is this member's store about as far as the cluster? Measured in time, lap by lap: a lap begins at the newest
// index that is known to be committed and ends when that is applied. So a constant stream of writes does not make a
// member late, and one that gets a snapshot is behind for as long as that takes. Pure.
#pragma once

#include <optional>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace whitewater::replica {

class CatchUp {
 public:
  // From time to time, while a leader is known. `committed`: Node::known_committed(); `applied`: of the store.
  // `is_of_this_term`: the applied entry is the leader's own. Before that entry, a new leader may itself not know how
  // much was committed (thesis §6.4).
  void observe(base::Instant now, base::Index committed, base::Index applied, bool is_of_this_term) {
    if (!lap_) lap_ = {now, committed};
    if (applied < lap_->goal) return;
    has_caught_up_ |= is_of_this_term;
    lap_ = {now, committed};
  }
  // A read barrier has returned, which proves the same.
  void on_read_confirmed() { has_caught_up_ = true; }

  // Since this process began, the store has once been as far as a leader.
  [[nodiscard]] bool has_caught_up() const { return has_caught_up_; }
  // The store lacks something that was committed this long ago; zero where no leader was heard yet.
  [[nodiscard]] base::Duration lag(base::Instant now) const { return lap_ ? now - lap_->begun : base::Duration{0}; }

 private:
  struct Lap {
    base::Instant begun;
    base::Index goal;
  };
  std::optional<Lap> lap_;
  bool has_caught_up_ = false;
};

}  // namespace whitewater::replica
