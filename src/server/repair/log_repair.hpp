// Carries out repair::LogRepairFsm, for a member that starts with a damaged log or without its identity. Meanwhile the
// member has no replica. It answers probes, and gives other members what it can read.
#pragma once

#include "server/repair/repairs.hpp"

namespace whitewater::server {

// Returns once the disk has a whole log. Throws DiskChanged if the member goes on as a new one.
net::Awaitable<void> mend_log(Context* context, Disk* disk, Repairs* repairs);

}  // namespace whitewater::server
