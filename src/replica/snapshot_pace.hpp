// Keeps a leader from discarding the log entries that a member needs after the snapshot it is receiving. The snapshot
// is sent faster as the log fills, and the log may grow beyond its size budget. docs/decisions/0007 gives the reasons.
// These functions do no I/O.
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
