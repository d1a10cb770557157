// Makes a cluster of one of a member whose majority is gone for good. All its entries stay, also those that it does not
// know to be committed, because any of them may have been acknowledged. Member and cluster get new ids, so the old
// members cannot speak to it. It is asked for by the option force_new_cluster, or by `whitewater force-new-cluster`
// beside the running member (runtime/new_cluster_files.hpp). A removed member may hold the last whole copy, so it can be
// forced too, also after rejoin_removed has set its data aside.
#pragma once

#include <optional>

#include "net/reactor.hpp"
#include "runtime/copied_cluster.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

struct Peering;

// Before the disk is opened: a removed member's data has to stay in its place, whatever rejoin_removed says.
[[nodiscard]] bool may_be_forced(const options::Options& options);
// While the disk is opened. True: the option asks an empty member to go on with the data of the removed one before it, and
// the disk has to be opened again.
[[nodiscard]] bool maybe_return_to_removed(const Disk& disk, const options::Options& options, base::LogSink& sink);
// While a damaged disk is opened: the member is to become a new cluster. From here on that is durable, if its store is whole.
[[nodiscard]] bool is_to_be_forced(Disk& disk, const options::Options& options, base::LogSink& sink);
// While the disk is opened. What the member is to be renamed to, if that was asked for and is not done yet.
[[nodiscard]] std::optional<runtime::CopiedCluster> plan_new_cluster(Disk& disk, const options::Options& options,
                                                                     base::LogSink& sink);

// Waits for the command, and ends the run if it may be obeyed. Until cancelled.
net::Awaitable<void> watch_for_new_cluster(Peering* peering);

}  // namespace whitewater::server
