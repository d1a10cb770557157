// What the loops of a standby's member are given. All of it outlives them; the replica's thread.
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
  std::string data_dir;  // holds a snapshot while it is read
  base::Duration request_timeout;
  base::LogSink& sink;
  cluster::FeatureGate& features;
  rpc::Client& rpc;
  net::MemoryShare& bodies;
  const options::Options& options;
  bool is_rebuilt = false;                 // this cluster was founded with the data of another one
  std::function<bool()> admits_strangers;  // the listeners let clients in without a certificate

  // Another object after a snapshot was installed: ask for it anew after each wait.
  [[nodiscard]] const kv::Store& store() const { return replica.store(); }
};

}  // namespace whitewater::standby
