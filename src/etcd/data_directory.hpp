// What the program `etcd` has to know of the data directory before it becomes a member. Blocks. Its only change is a
// link from member/wal to the --wal-dir of an etcd that is about to be imported.
#pragma once

#include <string>

#include "etcd/members.hpp"

namespace whitewater::etcd {

// `wal_dir` may be empty. Throws base::FatalError with the way out where no member may start.
[[nodiscard]] FoundData examine_data_directory(const std::string& data_dir, const std::string& wal_dir);

}  // namespace whitewater::etcd
