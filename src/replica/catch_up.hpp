// CatchUp measures, as a duration, how far this member's store lags behind the cluster. It measures in laps. A lap
// starts by noting the newest index that is known to be committed, and ends when that index is applied. So a constant
// stream of writes does not make a member appear to lag, whereas a member that receives a snapshot lags for as long as
// that takes. It does no I/O.
#pragma once

#include <algorithm>
#include <optional>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace whitewater::replica {

class CatchUp {
 public:
  // Updates how far the store lags behind the commit index. Call it periodically while a leader is known. `committed`
  // is Node::known_committed(), and `applied` is the store's applied index.
  //
  // `is_of_this_term` is true if the last applied entry is from the current leader's term. A new leader may not know
  // how much is committed until it has committed such an entry (thesis §6.4), so the member cannot count as caught up
  // without one.
  void observe(base::Instant now, base::Index committed, base::Index applied, bool is_of_this_term) {
    if (!lap_) lap_ = {now, committed};
    if (applied < lap_->goal) return;
    has_caught_up_ |= is_of_this_term;
    last_lap_time_ = applied < committed ? now - lap_->begun : base::Duration{0};
    lap_ = {now, committed};
  }
  // Reports that a linearizable read has completed, which proves that the store has caught up with the leader.
  void on_read_confirmed() { has_caught_up_ = true; }

  // Returns true if the store has caught up with a leader at least once since this process started.
  [[nodiscard]] bool has_caught_up() const { return has_caught_up_; }
  // Returns how far the store lags behind the cluster, as a duration. This is the time for which the store has been
  // working towards the commit index last sampled by observe(). It is zero before the first call of observe().
  [[nodiscard]] base::Duration lag(base::Instant now) const { return lap_ ? now - lap_->begun : base::Duration{0}; }
  // Returns lag(), or the duration of the previous lap if that is longer and left committed entries unapplied. lag()
  // starts from zero with each lap, although a store that has just installed a slow snapshot is still far behind. This
  // value stays high until the store has finished a lap quickly, so it decides whether the member is ready.
  [[nodiscard]] base::Duration recent_lag(base::Instant now) const { return std::max(lag(now), last_lap_time_); }

 private:
  struct Lap {
    base::Instant begun;
    base::Index goal;
  };
  std::optional<Lap> lap_;
  base::Duration last_lap_time_{0};
  bool has_caught_up_ = false;
};

}  // namespace whitewater::replica
