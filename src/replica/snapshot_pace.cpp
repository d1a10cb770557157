#include "replica/snapshot_pace.hpp"

#include <algorithm>

namespace whitewater::replica {

bool is_snapshot_late(const SnapshotRace& race) {
  // While a follower receives a snapshot, the leader keeps new log entries for it, up to 3/4 of the log's size budget.
  // The transfer should be done before new entries fill half of that, or 3/8 of the budget. The rest is for entries
  // that arrive while the follower installs the snapshot and catches up.
  const std::uint64_t deadline_bytes = race.log_budget_bytes / 8 * 3;
  if (race.logged_bytes >= deadline_bytes) return true;
  const double logged_share = static_cast<double>(race.logged_bytes) / static_cast<double>(deadline_bytes);
  return static_cast<double>(race.sent_bytes) < logged_share * static_cast<double>(race.total_bytes);
}

std::uint64_t log_overflow_bytes(const LogSpace& space) {
  // Keep at least a quarter of the volume free, and at least `log_budget_bytes`. The log can delete its extra files
  // only after new writes have cycled through all its regular ones. The store needs room for those writes.
  const std::uint64_t kept_free_bytes = std::max(space.volume_total_bytes / 4, space.log_budget_bytes);
  const std::uint64_t usable_bytes = space.volume_free_bytes + space.log_bytes;
  const std::uint64_t room_bytes = usable_bytes - std::min(usable_bytes, kept_free_bytes + space.log_budget_bytes);
  // The log may exceed its configured size by at most the size of the store. If a lagging member needs more log data
  // than that, sending it another snapshot is faster.
  return std::min(room_bytes, space.store_bytes);
}

}  // namespace whitewater::replica
