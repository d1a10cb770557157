// Replaces a closed Raft log, which may be damaged or missing, with a new one. The new log is written into a
// subdirectory of the log directory, because that directory may be a separate volume, and then the files are swapped.
// If the process is killed at any point, the next start finds either the old log or the new one. The functions may run
// on any thread, block until everything is durable, and throw FatalError.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "log/data_dir.hpp"
#include "log/raft_log.hpp"

namespace whitewater::runtime {

// Thrown if writing the new log failed on a volume that was short of space. The old log is still in place.
struct NoRoomForLog : base::FatalError {
  explicit NoRoomForLog(const base::FatalError& cause) : FatalError(cause) {}
};

// Replaces the Raft log with one that holds `hard_state` and `entries`. `base` is the index and term of the entry that
// precedes `entries`. The new log keeps the old log's segment size if that is still known, and otherwise uses the size
// in `options`.
//
// `spare_slots` lists old segment files whose entries are not needed. They are truncated first if the volume is short
// of space.
//
// A crash during the rewrite can leave a mix of old and new segment files, which finish_log_rewrite() resolves at the
// next start. Earlier Whitewater versions cannot do that, and refuse to start on such a mix.
void rewrite_log(const log::DataDir& directory, log::LogOptions options, core::HardState hard_state, core::TermRun base,
                 const std::deque<core::Entry>& entries, base::LogSink& sink,
                 const std::vector<log::Slot>& spare_slots = {});
// Completes or rolls back an interrupted log rewrite. It must run at every start, before the log is read. Returns true
// if it completed a rewrite.
bool finish_log_rewrite(const log::DataDir& directory);

// Writes a new Raft log into `folder`, and leaves the current log in place. This is the first of the three steps of
// rewrite_log(), followed by remove_old_log() and move_log_in(). They are public for a caller that records its own
// progress. Each step can safely be repeated until the next one has begun.
void write_log_beside(const log::DataDir& directory, const std::string& folder, log::LogOptions options,
                      core::HardState hard_state, core::TermRun base, const std::deque<core::Entry>& entries,
                      base::LogSink& sink, const std::vector<log::Slot>& spare_slots = {});
void remove_old_log(const log::DataDir& directory);
void move_log_in(const log::DataDir& directory, const std::string& folder);

}  // namespace whitewater::runtime
