// LeaseQuestions: what only the leader knows of leases: whether every member knows them, and how long each one lasts.
// The leader answers from its own lessor; the other members ask it. Owned by the server once this process belongs to a
// cluster; reactor thread.
#pragma once

#include "cluster/feature_gate.hpp"
#include "cluster/lease_message.hpp"
#include "rpc/client.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::cluster {

class LeaseQuestions {
 public:
  // All outlive it.
  LeaseQuestions(runtime::ReplicaLoop& replica, FeatureGate& features, rpc::Client& rpc)
      : replica_(replica), features_(features), rpc_(rpc) {}

  // Asks the leader. Repeats the question while there is none.
  net::Awaitable<LeaseAnswer> ask_leader(LeaseQuestion question, base::Duration limit);
  // not_found: there is no such lease any more.
  net::Awaitable<base::Result<std::int64_t>> remaining_seconds(std::int64_t lease, base::Duration limit);
  // Has the leader renew the leases, and returns their TTLs. It asks once.
  net::Awaitable<base::Result<std::vector<std::int64_t>>> renew(std::vector<std::int64_t> leases);
  // The handler of rpc::lease and rpc::renewal.
  net::Awaitable<std::string> answer(rpc::Request request);

 private:
  net::Awaitable<LeaseAnswer> answer_as_leader(LeaseQuestion question);
  net::Awaitable<RenewalAnswer> renew_as_leader(Renewal renewal);

  runtime::ReplicaLoop& replica_;
  FeatureGate& features_;
  rpc::Client& rpc_;
};

}  // namespace whitewater::cluster
