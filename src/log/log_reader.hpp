// read_log() reads the Raft log of a stopped member, and yields the entries that the member would recover at its next
// start. It opens all files read-only and blocks the calling thread. It keeps only one batch in memory at a time, plus
// the location of every batch. It cannot tell which entries are committed, because the log does not store the commit
// index.
#pragma once

#include <functional>
#include <string>

#include "log/types.hpp"

namespace whitewater::log {

struct LogExtent {
  Index first;  // The index of the first entry, or `last` + 1 if the log has no entries.
  Index last;
};

// Calls `take` with each entry from index `from` on, until `take` returns false. An entry's payload is valid only
// during that call. Throws FatalError with the code data_directory, corrupt, newer_format or disk.
LogExtent read_log(const std::string& data_dir, Index from, const std::function<bool(const core::Entry&)>& take);

}  // namespace whitewater::log
