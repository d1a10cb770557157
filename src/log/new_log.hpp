// write_new_log() writes a complete Raft log into an empty directory, with as many segment files as it needs plus a
// free one. LogPlanner lays the log out, and the calling thread blocks for every write. The files are synced only at
// the end, so nothing may rely on the directory until the call has returned. The log's size budget and the free space
// reserved for the store do not limit it.
#pragma once

#include <deque>

#include "log/raft_log.hpp"

namespace whitewater::log {

// Returns a random, non-zero log id.
[[nodiscard]] std::uint64_t new_log_id();

// Writes a new log with this hard state and these entries. `base` is the index and term of the entry before the first
// one. From `options`, only the directory, the segment size, direct_io and the ids are used. Throws FatalError with the
// code data_directory, disk or usage.
void write_new_log(const LogOptions& options, const core::HardState& hard_state, TermRun base,
                   const std::deque<core::Entry>& entries);

}  // namespace whitewater::log
