// Farewell: good-byes between members. Before a member stops it tells the others, and stays for as long as they need
// it. Owned by the server once this process belongs to a cluster; reactor thread. AutopilotFsm decides who may go.
#pragma once

#include <string>

#include "base/log_line.hpp"
#include "cluster/membership.hpp"
#include "founding/bootstrap_messages.hpp"
#include "rpc/client.hpp"
#include "runtime/identity.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::cluster {

// The leader answers a good-bye within departure_limit. The leaving member waits for goodbye_timeout and then repeats
// it.
inline constexpr base::Duration departure_limit = base::milliseconds(1300);
inline constexpr base::Duration goodbye_timeout = base::milliseconds(1500);

class Farewell {
 public:
  // All outlive it. `pod_uid`: of the running pod, or empty.
  Farewell(std::string pod_uid, runtime::Identity& identity, runtime::ReplicaLoop& replica, Membership& membership,
           rpc::Client& rpc, base::LogSink& sink);

  // Repeats the good-bye until the leader says that nothing is left to be done for it and that the other members are a
  // majority without this one, or until `give_up`. A leader that has to wait hands over to a member that stays.
  // `is_for_good`: the leader removes this member.
  net::Awaitable<void> depart(bool is_for_good, base::Instant give_up);
  // Says good-bye once to all members, because any of them may lead next. True when another member leads and lets this
  // one go.
  net::Awaitable<bool> say_goodbye(bool is_for_good, base::Duration limit);
  // To another member's good-bye.
  net::Awaitable<founding::Ack> answer(founding::Goodbye goodbye);

 private:
  std::string pod_uid_;
  runtime::Identity& identity_;
  runtime::ReplicaLoop& replica_;
  Membership& membership_;
  rpc::Client& rpc_;
  base::LogSink& sink_;
};

}  // namespace whitewater::cluster
