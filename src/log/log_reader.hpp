// Reads the log of a data directory whose member is stopped: the entries that the member would start with. It opens every
// file read-only and blocks the calling thread. It holds one batch at a time, and the place of each. It does not know which
// entries are committed, because the log does not say.
#pragma once

#include <functional>
#include <string>

#include "log/types.hpp"

namespace whitewater::log {

struct LogExtent {
  Index first;  // last + 1 in a log without entries
  Index last;
};

// Calls `take` with each entry from `from` on, until it returns false. An entry's payload is valid during the call.
// Throws FatalError: data_directory, corrupt, newer_format, disk.
LogExtent read_log(const std::string& data_dir, Index from, const std::function<bool(const core::Entry&)>& take);

}  // namespace whitewater::log
