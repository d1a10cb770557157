// `member add` returns a node id before the new member runs, and reserves that id for the member's address. On the
// leader, KeptPlaces assigns the reserved id to the process that starts at that address (docs/decisions/0016). The
// server creates a KeptPlaces once this process belongs to a cluster, and uses it on the replica's thread.
#pragma once

#include <map>

#include "cluster/member_attributes.hpp"
#include "net/event.hpp"
#include "rpc/client.hpp"
#include "runtime/peers.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::cluster {

class KeptPlaces {
 public:
  // All reference arguments must outlive this object.
  KeptPlaces(net::Executor executor, const AttributeTable& attributes, runtime::ReplicaLoop& replica,
             runtime::Peers& peers, rpc::Client& rpc)
      : attributes_(attributes), replica_(replica), peers_(peers), rpc_(rpc), offered_(std::move(executor)) {}

  // Queues the assignment of a reserved node id to `joiner`. Call it when a process with an empty log asks to join from
  // an address that `member add` has registered.
  void offer(const core::Member& joiner);
  // Handles the joining processes that offer() has queued, until the coroutine is cancelled. Each process is sent the
  // node id that `member add` has reserved for its address.
  net::Awaitable<void> run();

 private:
  net::Awaitable<void> assign(core::Member joiner);

  const AttributeTable& attributes_;
  runtime::ReplicaLoop& replica_;
  runtime::Peers& peers_;
  rpc::Client& rpc_;
  // Maps the address of each joining process to its provisional node id. Each of these processes still needs the node
  // id that `member add` has reserved for it.
  std::map<std::string, base::NodeId> joiners_;
  net::Event offered_;
};

}  // namespace whitewater::cluster
