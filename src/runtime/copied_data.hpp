// Converts a copied data directory so that it belongs to a member of a new cluster (copied_cluster.hpp). A new log is
// written next to the old one and then replaces it (log_rewrite.hpp). The conversion runs before the server uses the
// directory, and blocks while it rewrites the newest part of the log. If the process stops at any point, the next start
// recovers.
#pragma once

#include <deque>

#include "core/log_view.hpp"
#include "kv/store.hpp"
#include "log/data_dir.hpp"
#include "log/raft_log.hpp"
#include "runtime/copied_cluster.hpp"

namespace whitewater::runtime {

// The state that startup recovered from a copied data directory, still with the original cluster's ids.
struct CopiedState {
  log::LogOptions log;  // The options with which the original log was opened.
  core::HardState hard_state;
  core::TermRun applied;  // The index and term of the last entry applied to the store.
  const std::deque<core::Entry>& entries;
};

// Starts to give a copied data directory the member and cluster ids of the new cluster `to`. It writes a second log
// with the new ids, and replaces the ids in the store's Raft configuration. It then leaves a marker file, which tells
// finish_renaming() to swap the logs. The old log is not modified.
void prepare_renaming(const log::DataDir& directory, const CopiedState& state, const CopiedCluster& to,
                      kv::Store& store, base::LogSink& sink);
// Replaces the old log with the one from prepare_renaming(), and gives the data directory its new member and cluster
// ids. Both logs must be closed. Returns false if nothing was prepared.
bool finish_renaming(log::DataDir& directory);

}  // namespace whitewater::runtime
