// Makes the data directory of a copied member that of a member of another cluster (copied_cluster.hpp). The log is
// written anew beside the old one, and the two are exchanged (log_rewrite.hpp). Before the server uses the directory; blocks for as long
// as it takes to write the newest part of the log once more. A stop at any moment is made good by the next start.
#pragma once

#include <deque>

#include "core/log_view.hpp"
#include "kv/store.hpp"
#include "log/data_dir.hpp"
#include "log/raft_log.hpp"
#include "runtime/copied_cluster.hpp"

namespace whitewater::runtime {

// What is to be renamed, as the start has found it.
struct CopiedState {
  log::LogOptions log;  // as the log of the original was opened
  core::HardState hard_state;
  core::TermRun applied;  // the newest entry that the store holds
  const std::deque<core::Entry>& entries;
};

// Writes the renamed log, renames the configuration in the store and notes what is left to do. The old log is
// untouched.
void prepare_renaming(const log::DataDir& directory, const CopiedState& state, const CopiedCluster& to,
                      kv::Store& store, base::LogSink& sink);
// Exchanges the logs and renames the member, with both closed. False when nothing was prepared.
bool finish_renaming(log::DataDir& directory);

}  // namespace whitewater::runtime
