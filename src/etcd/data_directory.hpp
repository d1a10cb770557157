// Whitewater's drop-in `etcd` binary uses this file to inspect the data directory before it starts a member. The
// inspection blocks the calling thread, and changes nothing except in one case. If the directory holds data of the
// original etcd with a separate --wal-dir, it links member/wal to that directory for the import.
#pragma once

#include <string>

#include "etcd/members.hpp"

namespace whitewater::etcd {

// Returns what the data directory contains. `wal_dir` may be empty. If no member may start on this directory, it throws
// base::FatalError with a message that explains what to do.
[[nodiscard]] FoundData examine_data_directory(const std::string& data_dir, const std::string& wal_dir);

}  // namespace whitewater::etcd
