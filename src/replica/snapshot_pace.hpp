// How a leader keeps its log from moving on before a member has received its snapshot: the snapshot is sent faster as the
// log fills, and the log may grow beyond its budget. docs/decisions/0007 has the reasons. Pure.
#pragma once

#include <cstdint>

namespace whitewater::replica {

struct SnapshotRace {
  std::uint64_t sent_bytes = 0;
  std::uint64_t total_bytes = 0;   // an estimate
  std::uint64_t logged_bytes = 0;  // since the snapshot was opened
  std::uint64_t log_budget_bytes = 0;
};
// True if the snapshot has to be sent faster than its configured rate. It is to be complete when half of the log's room
// is used, so that the other half remains for the time in which the member installs it and catches up.
[[nodiscard]] bool is_snapshot_late(const SnapshotRace& race);

struct LogSpace {
  std::uint64_t log_bytes = 0;  // of all its files
  std::uint64_t log_budget_bytes = 0;
  std::uint64_t store_bytes = 0;  // of its records, as a snapshot holds them
  std::uint64_t volume_free_bytes = 0;
  std::uint64_t volume_total_bytes = 0;
};
// How far the log may exceed its budget for a member that is catching up.
[[nodiscard]] std::uint64_t log_overflow_bytes(const LogSpace& space);

}  // namespace whitewater::replica
