// Which state of a backup folder a restore means: the cluster, the place in its history, and the snapshot to begin
// with. It never guesses. Where several states could be meant, or the one that is meant is missing, it refuses with
// base::FatalError (corrupt) and names the flags that go on. Pure; reads through InputFolder.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/chain.hpp"

namespace whitewater::backup {

// With nothing: the newest state.
struct Target {
  std::optional<kv::Revision> revision{};  // the state just before the next revision
  std::optional<Time> time{};              // the newest state that the backup had received by then
  std::optional<base::ClusterId> cluster{};
  std::optional<BackupFile> full{};  // begin with this snapshot and no other
};

struct Choice {
  std::unique_ptr<Chain> chain;
  std::vector<std::string> warnings;
};
// `folder` outlives the result. A snapshot that cannot be read gives way to the one before it.
[[nodiscard]] Choice choose_state(const InputFolder& folder, const Catalog& catalog, const Target& target,
                                  const Progress& progress);

// Why a restore of the newest state needs --cluster. Empty: it does not.
[[nodiscard]] std::string doubt_about_newest(const Catalog& catalog);

}  // namespace whitewater::backup
