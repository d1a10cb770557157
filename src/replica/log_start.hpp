// Converts the log that recovery has found into the Raft core's initial state. It also handles a crash that happened
// after a snapshot was installed, but before the log was reset to continue after that snapshot. The server and the
// simulator both use these functions at startup. They do no I/O.
#pragma once

#include "core/log_view.hpp"
#include "core/messages.hpp"
#include "log/recovery.hpp"

namespace whitewater::replica {

// Builds the Raft core's initial log state. The entries are moved out of `recovered`.
[[nodiscard]] core::LogStart take_log_start(log::RecoveredLog& recovered);

// Detects a crash between installing a snapshot and resetting the log to continue after it. `installed` is the
// snapshot's last entry, and `applied` is the store's applied index. Returns true if the store has applied nothing
// since the snapshot and the log does not contain `installed`. The caller must then reset the log.
[[nodiscard]] bool is_log_behind_snapshot(const log::RecoveredLog& recovered, core::Index applied,
                                          const std::optional<core::TermRun>& installed);

// Returns a log write that discards all entries and makes the log continue after a snapshot. `end` is the snapshot's
// last entry, and `token` identifies the write. The function also updates `recovered` to match.
[[nodiscard]] log::LogAppend begin_behind_snapshot(log::RecoveredLog& recovered, core::TermRun end,
                                                   std::uint64_t token);

}  // namespace whitewater::replica
