// These functions keep a real etcd from starting in a member's data directory, by placing a regular file named `member`
// where etcd expects its folder. Without that file, etcd would serve the data from before an import or bootstrap an
// empty cluster, and a stale copy of member/snap/db could be mistaken for a backup. The caller must hold the
// directory's lock. The functions block for a few disk syncs.
#pragma once

#include <string>

#include "base/log_line.hpp"

namespace whitewater::server {

// Returns the reason why put_etcd_folder_away() cannot succeed, together with the remedy. Returns an empty string if
// nothing prevents it.
[[nodiscard]] std::string obstacle_to_putting_away(const std::string& data_dir);
// Renames etcd's folder `member` to `member.imported`, and puts a regular file in its place so that etcd cannot start
// in `data_dir`. It is safe to call again after a crash. Throws FatalError on failure.
void put_etcd_folder_away(const std::string& data_dir);
// Keeps a real etcd from starting in `data_dir`, by creating a regular file named `member` where etcd expects its
// folder. Call this at every start. A failure only logs a warning, because a member must be able to start on a full
// volume.
void keep_etcd_out(const std::string& data_dir, base::LogSink& sink);

}  // namespace whitewater::server
