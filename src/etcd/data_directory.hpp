// Whitewater's drop-in `etcd` binary calls examine_data_directory() before it starts a member. The function blocks the
// calling thread. It changes the disk only if the original etcd wrote the data and kept its WAL in a separate
// --wal-dir. It then makes member/wal a symlink to --wal-dir, so that the import finds the WAL.
#pragma once

#include <string>

#include "etcd/members.hpp"

namespace whitewater::etcd {

// Returns what the data directory contains. `wal_dir` may be empty. If no member may start on this directory, it throws
// base::FatalError with a message that explains what to do.
[[nodiscard]] FoundData examine_data_directory(const std::string& data_dir, const std::string& wal_dir);

}  // namespace whitewater::etcd
