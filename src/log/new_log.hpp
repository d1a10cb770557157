// write_new_log(): makes a whole log in an empty folder, with as many segment files as it needs and one free. The planner
// lays it out, and the calling thread blocks for every write. Nothing may rely on the folder before the call has
// returned, so the files are synced only at the end. Neither the log's budget nor the store's reserve limits it.
#pragma once

#include <deque>

#include "log/raft_log.hpp"

namespace whitewater::log {

// Random, and not zero.
[[nodiscard]] std::uint64_t new_log_id();

// `base` is the index and term of the entry before the first. Of the options it uses the folder, the segment size,
// direct_io and the ids. Throws FatalError: data_directory, disk, usage.
void write_new_log(const LogOptions& options, const core::HardState& hard_state, TermRun base,
                   const std::deque<core::Entry>& entries);

}  // namespace whitewater::log
