// These functions turn a member whose cluster has permanently lost its majority into a new single-member cluster. The
// member keeps all its log entries, even those that it does not know to be committed, because any of them may have been
// acknowledged. The member and the cluster get new ids, so that the old members cannot talk to it.
//
// The operator requests this with the option force_new_cluster, or by running `whitewater force-new-cluster` on the
// machine of the running member (runtime/new_cluster_files.hpp).
//
// This also works on a member that was removed from its cluster, because it may hold the last intact copy of the data.
// If the option rejoin_removed has already moved that data into an archive folder, the data is moved back.
#pragma once

#include <optional>

#include "net/reactor.hpp"
#include "runtime/copied_cluster.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

struct Peering;

// Returns true if a force-new-cluster is requested or in progress. Call this before opening the data directory. The
// option rejoin_removed must then be ignored, because it would move a removed member's data aside, and the new cluster
// needs that data.
[[nodiscard]] bool may_be_forced(const options::Options& options);
// With rejoin_removed, a member that was removed from its cluster moves its data into an archive folder and starts
// empty. If force_new_cluster is set while it is still empty, this function arranges for that data to be moved back,
// and returns true. The caller must then open the data directory again.
[[nodiscard]] bool maybe_return_to_removed(const Disk& disk, const options::Options& options, base::LogSink& sink);
// Returns true if the operator has requested that this member become a single-member cluster (force-new-cluster). Call
// this at startup after finding damage in the log or the store. If the store is intact, the function also records the
// request on disk, so that it survives a crash.
[[nodiscard]] bool is_to_be_forced(Disk& disk, const options::Options& options, base::LogSink& sink);
// Returns the new ids of the member and its cluster, if a force-new-cluster was requested and is not complete yet. Call
// this while opening the disk.
[[nodiscard]] std::optional<runtime::CopiedCluster> plan_new_cluster(Disk& disk, const options::Options& options,
                                                                     base::LogSink& sink);

// Polls for a request from `whitewater force-new-cluster`, until the task is cancelled. On accepting a request, the
// function throws DiskChanged. The process then reopens its data directory and starts as a new single-member cluster.
net::Awaitable<void> watch_for_new_cluster(Peering* peering);

}  // namespace whitewater::server
