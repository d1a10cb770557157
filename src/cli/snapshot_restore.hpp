// `snapshot restore`: from a snapshot or the folder of a continuous backup, into a data directory or into members.
#pragma once

#include "cli/backup_arguments.hpp"

namespace whitewater::cli {

// Throws base::FatalError, and has then left nothing behind.
void restore_snapshot(const BackupCommand& command);

}  // namespace whitewater::cli
