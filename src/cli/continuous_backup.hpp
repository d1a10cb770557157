// `whitewater backup`: asks for increments several times a second and appends them to the folder. A second thread takes
// the full snapshots, so that the increments never wait for one. Tells what it does on standard error.
#pragma once

#include "cli/backup_arguments.hpp"

namespace whitewater::cli {

// Until a signal comes. It outlasts members that are away and a disk that is full. Throws base::FatalError for what is
// wrong from the start, and with --once for every failure.
void run_continuous_backup(const BackupCommand& command);

}  // namespace whitewater::cli
