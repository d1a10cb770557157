#include "replica/snapshot_pace.hpp"

#include <algorithm>

namespace whitewater::replica {

bool is_snapshot_late(const SnapshotRace& race) {
  // The log keeps entries for the snapshot's receiver until it reaches 3/4 of its size budget. The transfer should be
  // complete by 3/8, which leaves the receiver as much again for installing the snapshot and catching up.
  const std::uint64_t deadline_bytes = race.log_budget_bytes / 8 * 3;
  if (race.logged_bytes >= deadline_bytes) return true;
  const double logged_share = static_cast<double>(race.logged_bytes) / static_cast<double>(deadline_bytes);
  return static_cast<double>(race.sent_bytes) < logged_share * static_cast<double>(race.total_bytes);
}

std::uint64_t log_overflow_bytes(const LogSpace& space) {
  // Keep a quarter of the volume free, and at least the log's configured size. A log that has grown beyond that size
  // shrinks only after as many bytes again have been written, and the store may grow by as much meanwhile.
  const std::uint64_t kept_free_bytes = std::max(space.volume_total_bytes / 4, space.log_budget_bytes);
  const std::uint64_t usable_bytes = space.volume_free_bytes + space.log_bytes;
  const std::uint64_t room_bytes = usable_bytes - std::min(usable_bytes, kept_free_bytes + space.log_budget_bytes);
  // The log may exceed its configured size by at most the size of the store. If a lagging member needs more log data
  // than that, sending it another snapshot is faster.
  return std::min(room_bytes, space.store_bytes);
}

}  // namespace whitewater::replica
