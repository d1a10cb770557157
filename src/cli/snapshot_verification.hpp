// Verifies a backup by reading it from the disk as a restore would. The functions block the calling thread. They write
// nothing, so they can run concurrently with the thread that appends to the backup folder.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/catalog.hpp"
#include "backup/files.hpp"

namespace whitewater::cli {

// Reads the entire snapshot file, and returns the position in the cluster's history at which it was taken. Throws
// base::FatalError if the file is damaged or unreadable.
[[nodiscard]] backup::Cursor verify_snapshot(const std::string& path, base::ClusterId cluster,
                                             const backup::Progress& progress);

struct FolderVerdict {
  // The newest intact snapshot of the cluster that is being backed up, if any. If that cluster has no snapshot yet, the
  // most recent earlier cluster in the backup folder is searched instead.
  std::optional<backup::BackupFile> whole;
  bool leads_to_end = false;
  std::vector<std::string> problems;
};
// Finds the newest intact snapshot, and checks that the increments after it reach `end`. `end` is the backup's position
// at the time when `catalog` was listed.
[[nodiscard]] FolderVerdict verify_folder(const backup::Directory& folder, const backup::Catalog& catalog,
                                          backup::Cursor end, const backup::Progress& progress);

}  // namespace whitewater::cli
