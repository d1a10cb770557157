// Decides which state in a backup folder a restore refers to: the cluster, the point in its history, and the snapshot
// to start from. It never guesses. If several states match or the requested state is missing, it throws
// base::FatalError (corrupt) with a message that lists the flags to use. It does I/O only through InputFolder.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/chain.hpp"

namespace whitewater::backup {

// The state that the user wants to restore. If no field is set, it is the newest state.
struct Target {
  // The revision to restore. The restore includes the lease and auth changes that were made before the next revision,
  // because they create no revision themselves.
  std::optional<kv::Revision> revision{};
  // Selects the newest state that the backup had received by this time.
  std::optional<Time> time{};
  std::optional<base::ClusterId> cluster{};
  // If set, the restore must start from exactly this snapshot.
  std::optional<BackupFile> full{};
};

struct Choice {
  std::unique_ptr<Chain> chain;
  std::vector<std::string> warnings;
};
// Returns the chain of snapshot and increments that leads to `target`. If a snapshot cannot be read, the preceding
// snapshot is used instead. `folder` must outlive the result.
[[nodiscard]] Choice choose_state(const InputFolder& folder, const Catalog& catalog, const Target& target,
                                  const Progress& progress);

// A backup folder may hold the backups of several clusters. Without --cluster, a restore picks the cluster that was
// backed up last. Returns the reason why that choice may be wrong, for example that two clusters ran at the same time.
// Returns an empty string if there is no such reason.
[[nodiscard]] std::string doubt_about_newest(const Catalog& catalog);

}  // namespace whitewater::backup
