// Removals: how a member is removed by command. It is told to go, finishes the requests of its clients, and only then
// leaves the configuration. A member that does not answer, speaks an older protocol or takes longer than the command's
// time is removed without its help. Owned by the server once this process belongs to a cluster; reactor thread.
#pragma once

#include "cluster/removal_message.hpp"
#include "rpc/client.hpp"
#include "runtime/peers.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::cluster {

// What a removal asks of the process that is removed.
class OwnRemoval {
 public:
  virtual ~OwnRemoval() = default;
  // This process finishes its clients' requests, has itself removed and ends. `stopped` when it is stopping already.
  virtual base::Result<void> begin_to_leave(base::Duration limit) = 0;
  // True when this member was removed before `give_up`.
  virtual net::Awaitable<bool> wait_until_removed(base::Instant give_up) = 0;
};

class Removals {
 public:
  // All outlive it.
  Removals(base::NodeId self, runtime::ReplicaLoop& replica, runtime::Peers& peers, rpc::Client& rpc, OwnRemoval& own);

  // The order of a removal:
  // 1. The leader says whether it would accept the removal, so that no member stops serving for one that is refused.
  // 2. The member is told to go. It serves its clients to the end and then asks the leader to remove it.
  // 3. If it does not do so in time, it is removed without its help.
  net::Awaitable<base::Result<void>> remove(base::NodeId leaver, base::Duration limit);
  // Asks the leader. Repeats the question while there is none, or while it may soon answer differently.
  net::Awaitable<base::Result<void>> ask_leader(Removal removal, base::Instant give_up);
  // The handler of rpc::removal.
  net::Awaitable<std::string> answer(rpc::Request request);

 private:
  // False when the member has to be removed without its help.
  net::Awaitable<bool> has_left(base::NodeId leaver, base::Instant give_up);
  // unsupported_version where the peer does not know the question.
  net::Awaitable<base::Result<void>> ask(base::NodeId peer, Removal removal);
  net::Awaitable<base::Result<void>> on_removal(Removal removal);

  base::NodeId self_;
  runtime::ReplicaLoop& replica_;
  runtime::Peers& peers_;
  rpc::Client& rpc_;
  OwnRemoval& own_;
};

}  // namespace whitewater::cluster
