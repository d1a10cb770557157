// After receiving a snapshot, a follower needs the log entries that were written during the transfer. These functions
// help the leader to keep those entries. They speed up the transfer as the log fills, and let the log exceed its size
// budget (docs/decisions/0007). They do no I/O.
#pragma once

#include <cstdint>

namespace whitewater::replica {

struct SnapshotRace {
  std::uint64_t sent_bytes = 0;
  std::uint64_t total_bytes = 0;   // The estimated total size of the snapshot.
  std::uint64_t logged_bytes = 0;  // The number of bytes that were appended to the log since the snapshot was opened.
  std::uint64_t log_budget_bytes = 0;
};
// Returns true if the snapshot must be sent faster than its configured rate. The transfer should finish by the time new
// entries fill half of the log space that is kept for the receiver. The other half is for the time in which the
// receiver installs the snapshot and catches up.
[[nodiscard]] bool is_snapshot_late(const SnapshotRace& race);

struct LogSpace {
  std::uint64_t log_bytes = 0;  // The total size of the log's files.
  std::uint64_t log_budget_bytes = 0;
  std::uint64_t store_bytes = 0;  // The total size of the store's records, as they would appear in a snapshot.
  std::uint64_t volume_free_bytes = 0;
  std::uint64_t volume_total_bytes = 0;
};
// Returns by how many bytes the log may exceed its size budget to keep entries for a member that is catching up.
[[nodiscard]] std::uint64_t log_overflow_bytes(const LogSpace& space);

}  // namespace whitewater::replica
