// Reads a backup back from the disk as a restore would. Blocks the calling thread for as long as that takes, and writes
// nothing, so it runs beside the thread that appends to the folder.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/catalog.hpp"
#include "backup/files.hpp"

namespace whitewater::cli {

// Returns the state that the file holds. Throws base::FatalError.
[[nodiscard]] backup::Cursor verify_snapshot(const std::string& path, base::ClusterId cluster,
                                             const backup::Progress& progress);

struct FolderVerdict {
  // The newest snapshot that is whole: of the cluster that `end` names, else of the newest one that has any.
  std::optional<backup::BackupFile> whole;
  bool leads_to_end = false;
  std::vector<std::string> problems;
};
// `end` is where the increments had got when the folder was listed.
[[nodiscard]] FolderVerdict verify_folder(const backup::Directory& folder, const backup::Catalog& catalog,
                                          backup::Cursor end, const backup::Progress& progress);

}  // namespace whitewater::cli
