// LeaseQuestions: what only the leader knows of leases: whether every member knows them, and how long each one lasts.
// The leader answers from its own lessor; the other members ask it. Owned by the server once this process belongs to a
// cluster; reactor thread.
#pragma once

#include "api/errors.hpp"
#include "cluster/lease_message.hpp"
#include "rpc/client.hpp"
#include "runtime/peers.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::cluster {

class LeaseQuestions {
 public:
  // All outlive it.
  LeaseQuestions(base::NodeId self, runtime::ReplicaLoop& replica, runtime::Peers& peers, rpc::Client& rpc)
      : self_(self), replica_(replica), peers_(peers), rpc_(rpc) {}

  // Returns once this cluster may use leases and users. Refused with the names of the members that do not know
  // `feature` yet.
  net::Awaitable<boost::system::result<void, api::Status>> enable(std::string_view feature, base::Duration limit);
  // not_found: there is no such lease any more.
  net::Awaitable<base::Result<std::int64_t>> remaining_seconds(std::int64_t lease, base::Duration limit);
  // The handler of rpc::lease.
  net::Awaitable<std::string> answer(rpc::Request request);

 private:
  // Asks the leader. Repeats the question while there is none.
  net::Awaitable<LeaseAnswer> ask_leader(LeaseQuestion question, base::Duration limit);
  net::Awaitable<LeaseAnswer> answer_as_leader(LeaseQuestion question);
  // Members of the configuration that do not know leases, or that this member has not met since it began.
  [[nodiscard]] std::string missing_members() const;

  base::NodeId self_;
  runtime::ReplicaLoop& replica_;
  runtime::Peers& peers_;
  rpc::Client& rpc_;
};

}  // namespace whitewater::cluster
