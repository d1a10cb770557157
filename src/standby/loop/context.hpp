// The dependencies of the coroutines that run on a member of a standby. All of them outlive those coroutines, and are
// used on the replica's thread.
#pragma once

#include <string>

#include "base/log_line.hpp"
#include "cluster/feature_gate.hpp"
#include "net/memory_share.hpp"
#include "rpc/client.hpp"
#include "runtime/replica_loop.hpp"
#include "standby/source/link.hpp"

namespace whitewater::standby {

struct MemberContext {
  runtime::ReplicaLoop& replica;
  base::ClusterId cluster;
  LinkContext link;
  // The directory in which a snapshot of the standby's source cluster is kept while it is being loaded.
  std::string data_dir;
  base::Duration request_timeout;
  base::LogSink& sink;
  cluster::FeatureGate& features;
  rpc::Client& rpc;
  net::MemoryShare& bodies;
  const options::Options& options;
  // Whether this cluster was bootstrapped from the data of another cluster, for example by a restore.
  bool is_rebuilt = false;
  std::function<bool()> admits_strangers;  // Returns whether the listeners accept clients without a certificate.

  // Returns the current store. Installing a snapshot replaces the store object, so call this again after every
  // co_await.
  [[nodiscard]] const kv::Store& store() const { return replica.store(); }
};

}  // namespace whitewater::standby
