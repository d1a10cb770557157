// AutoCompactor decides when the leader compacts the key history, and up to which revision, on the same schedule as
// etcd. MemberFsm owns it, and it does no I/O. Every member samples the current revision periodically, so that a new
// leader knows which revision is old enough. The samples are lost in a restart, so the history is then kept for one
// more period, as in etcd.
//
// In periodic mode, everything older than `period` is compacted. A compaction runs once per period, or once per hour if
// that is shorter. The revision is sampled ten times as often.
// In revision mode, all but the newest `revisions` revisions are compacted every five minutes.
#pragma once

#include <deque>
#include <optional>

#include "base/time.hpp"
#include "kv/types.hpp"

namespace whitewater::replica {

// Selects compaction by age (`period`) or by the number of revisions to keep. At most one field may be non-zero. If
// both are zero, automatic compaction is off.
struct AutoCompactorOptions {
  base::Duration period{0};
  kv::Revision revisions = 0;
};

class AutoCompactor {
 public:
  // `current` is the store's current revision.
  AutoCompactor(AutoCompactorOptions options, base::Instant now, kv::Revision current);

  [[nodiscard]] bool is_on() const { return interval_ != base::Duration{0}; }
  // Returns the revision up to which the leader should compact now, if a compaction is due. The caller must then report
  // the result with on_outcome().
  [[nodiscard]] std::optional<kv::Revision> on_time(base::Instant now, bool is_leader, kv::Revision current);
  // Reports the result of the compaction that on_time() requested. Pass true if it succeeded, or if a client had
  // already compacted at least as far. Otherwise the compaction is retried at the next periodic check.
  void on_outcome(base::Instant now, bool is_compacted);

 private:
  [[nodiscard]] bool is_due(base::Instant now) const;
  void note(kv::Revision current);

  AutoCompactorOptions options_;
  base::Duration interval_;  // The time between two checks for whether a compaction is due.
  base::Instant next_look_;
  // The time of the last successful compaction, or of this object's creation if there was none.
  base::Instant last_compaction_;
  // True once the first automatic compaction has been requested. The first waits for the full retention period, whereas
  // later ones run at least once per hour.
  bool was_due_ = false;
  kv::Revision compacted_ = 0;  // The revision up to which this member last compacted as leader.
  std::optional<kv::Revision> asked_;
  // Samples of the store's revision, taken every `interval_`, oldest first. They span at most the retention time
  // `options_.period`, so the first sample is the revision to compact to.
  std::deque<kv::Revision> noted_;
};

}  // namespace whitewater::replica
