// `snapshot status`: reads a snapshot or the folder of a continuous backup as a restore would, and prints what it holds.
#pragma once

#include "backup/restore.hpp"
#include "cli/backup_arguments.hpp"

namespace whitewater::cli {

// Throws base::FatalError for what cannot be restored.
void show_snapshot_status(const BackupCommand& command);

// "3 keys, 1 lease, 2 users"
[[nodiscard]] std::string describe_content(const backup::RestoreSummary& summary);

}  // namespace whitewater::cli
