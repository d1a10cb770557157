// Runs repair::LogRepairFsm for a member that starts with a damaged log or without its identity. The member has no Raft
// replica during this repair. It still responds to probes, and serves the data that it can read to other members.
#pragma once

#include "server/repair/repairs.hpp"

namespace whitewater::server {

// Repairs the member's damaged log, and returns once the disk has an intact log. Throws DiskChanged if the member
// instead gives up its identity to rejoin the cluster as a new member.
net::Awaitable<void> mend_log(Context* context, Disk* disk, Repairs* repairs);

}  // namespace whitewater::server
