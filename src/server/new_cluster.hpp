// These functions turn a member whose cluster has permanently lost its majority into a new single-member cluster. The
// member keeps all its log entries, even those that it does not know to be committed, because any of them may have been
// acknowledged. The member and the cluster get new ids, so that the old members cannot talk to it.
//
// The operator requests this with the option force_new_cluster, or by running `whitewater force-new-cluster` on the
// machine of the running member (runtime/new_cluster_files.hpp). A removed member may hold the last intact copy of the
// data, so it can be forced too, even after rejoin_removed has archived its data.
#pragma once

#include <optional>

#include "net/reactor.hpp"
#include "runtime/copied_cluster.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

struct Peering;

// Returns true if a force-new-cluster is requested or in progress. Call this before the disk is opened. If it returns
// true, a removed member's data must not be archived, even if rejoin_removed is set.
[[nodiscard]] bool may_be_forced(const options::Options& options);
// Returns true if force_new_cluster is set on an empty member that has the archived data of its removed predecessor.
// The member then continues with that data, and the caller must open the disk again. Call this while opening the disk.
[[nodiscard]] bool maybe_return_to_removed(const Disk& disk, const options::Options& options, base::LogSink& sink);
// Returns true if force-new-cluster is to turn this member into a single-member cluster. Call this at startup if the
// log or the store is damaged. Unless the store is the damaged part, the decision is also saved on disk before the
// function returns.
[[nodiscard]] bool is_to_be_forced(Disk& disk, const options::Options& options, base::LogSink& sink);
// Returns the new ids of the member and its cluster, if a force-new-cluster was requested and is not complete yet. Call
// this while opening the disk.
[[nodiscard]] std::optional<runtime::CopiedCluster> plan_new_cluster(Disk& disk, const options::Options& options,
                                                                     base::LogSink& sink);

// Polls for a request from `whitewater force-new-cluster`. If the request is allowed, it ends the current run by
// throwing DiskChanged, so that the member restarts as a new cluster. Otherwise it runs until it is cancelled.
net::Awaitable<void> watch_for_new_cluster(Peering* peering);

}  // namespace whitewater::server
