// Puts a new log in the place of a closed one, which may be damaged or missing. The new log is written into a folder
// inside the old one's, because that may be a volume of its own; then the files are exchanged. After a kill at any point
// the next start finds the old log or the new one. Any thread; blocks until all is durable, and throws FatalError.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "log/data_dir.hpp"
#include "log/raft_log.hpp"

namespace whitewater::runtime {

// The new log could not be written on a volume that was short of space. The old log is still in its place.
struct NoRoomForLog : base::FatalError {
  explicit NoRoomForLog(const base::FatalError& cause) : FatalError(cause) {}
};

// `base` is the index and term of the entry before the first. The new log has the old one's segment size; that of the
// options only if no file tells it. If the volume is short of space, the files of `spare_slots` (log::spare_slots) are
// cut down to their first blocks beforehand. An earlier version refuses the directory during the exchange.
void rewrite_log(const log::DataDir& directory, log::LogOptions options, core::HardState hard_state, core::TermRun base,
                 const std::deque<core::Entry>& entries, base::LogSink& sink,
                 const std::vector<log::Slot>& spare_slots = {});
// Completes or undoes an interrupted rewrite; at each start, before the log is read. True if it has completed one.
bool finish_log_rewrite(const log::DataDir& directory);

// The steps, for a caller that notes by itself which one is next. Each can be repeated until the next has begun.
void write_log_beside(const log::DataDir& directory, const std::string& folder, log::LogOptions options,
                      core::HardState hard_state, core::TermRun base, const std::deque<core::Entry>& entries,
                      base::LogSink& sink, const std::vector<log::Slot>& spare_slots = {});
void remove_old_log(const log::DataDir& directory);
void move_log_in(const log::DataDir& directory, const std::string& folder);

}  // namespace whitewater::runtime
