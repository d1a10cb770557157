// KeptPlaces: the leader gives the process that starts at an added member's address the id that `member add` has
// returned (docs/decisions/0016). Owned by the server once this process belongs to a cluster; the replica's thread.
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
  // All references outlive it.
  KeptPlaces(net::Executor executor, const AttributeTable& attributes, runtime::ReplicaLoop& replica,
             runtime::Peers& peers, rpc::Client& rpc)
      : attributes_(attributes), replica_(replica), peers_(peers), rpc_(rpc), offered_(std::move(executor)) {}

  // A process without entries asks to join, at the address of a kept place.
  void offer(const core::Member& joiner);
  // Ends only by cancellation.
  net::Awaitable<void> run();

 private:
  net::Awaitable<void> assign(core::Member joiner);

  const AttributeTable& attributes_;
  runtime::ReplicaLoop& replica_;
  runtime::Peers& peers_;
  rpc::Client& rpc_;
  std::map<std::string, base::NodeId> joiners_;  // by address
  net::Event offered_;
};

}  // namespace whitewater::cluster
