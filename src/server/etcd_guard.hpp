// Keeps a real etcd out of a member's data directory, by a file named `member` where etcd needs its folder. Without it
// etcd would serve the data of before an import, or found an empty cluster, and a copy of member/snap/db would pass for
// a backup. The caller holds the directory's lock. Blocks for a few syncs.
#pragma once

#include <string>

#include "base/log_line.hpp"

namespace whitewater::server {

// Why put_etcd_folder_away() would fail for good, with the way out; else empty.
[[nodiscard]] std::string obstacle_to_putting_away(const std::string& data_dir);
// etcd's folder becomes `member.imported`, and the file takes its name. May be repeated after a crash. Throws
// FatalError.
void put_etcd_folder_away(const std::string& data_dir);
// At each start: makes the file if it is missing. A failure is a warning, because a member starts on a full volume.
void keep_etcd_out(const std::string& data_dir, base::LogSink& sink);

}  // namespace whitewater::server
