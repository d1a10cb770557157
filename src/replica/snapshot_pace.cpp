#include "replica/snapshot_pace.hpp"

#include <algorithm>

namespace whitewater::replica {

bool is_snapshot_late(const SnapshotRace& race) {
  // The log keeps entries for a member until three quarters of its budget are used. The snapshot should be complete at
  // half of that.
  const std::uint64_t deadline_bytes = race.log_budget_bytes / 8 * 3;
  if (race.logged_bytes >= deadline_bytes) return true;
  const double logged_share = static_cast<double>(race.logged_bytes) / static_cast<double>(deadline_bytes);
  return static_cast<double>(race.sent_bytes) < logged_share * static_cast<double>(race.total_bytes);
}

std::uint64_t log_overflow_bytes(const LogSpace& space) {
  // Keep a quarter of the volume free, and at least one log budget. The log returns its extra space only after another
  // budget's worth of entries is written, and the store may grow by as much meanwhile.
  const std::uint64_t kept_free_bytes = std::max(space.volume_total_bytes / 4, space.log_budget_bytes);
  const std::uint64_t usable_bytes = space.volume_free_bytes + space.log_bytes;
  const std::uint64_t room_bytes = usable_bytes - std::min(usable_bytes, kept_free_bytes + space.log_budget_bytes);
  // Cap the overflow at the store's size. If a member lacks more log data than that, sending another snapshot is
  // faster.
  return std::min(room_bytes, space.store_bytes);
}

}  // namespace whitewater::replica
