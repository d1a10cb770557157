// Inspects the data directory for the program `etcd` before that program starts a member. It blocks the calling thread.
// The only change that it may make is a link from member/wal to the --wal-dir of an etcd that is about to be imported.
#pragma once

#include <string>

#include "etcd/members.hpp"

namespace whitewater::etcd {

// Returns what the data directory contains. `wal_dir` may be empty. If no member may start on this directory, it throws
// base::FatalError with a message that explains what to do.
[[nodiscard]] FoundData examine_data_directory(const std::string& data_dir, const std::string& wal_dir);

}  // namespace whitewater::etcd
