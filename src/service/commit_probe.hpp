// CommitProbe: proves that the cluster commits, by a command that changes nothing. Probes need no user, so all of them
// share one commit in each interval: nobody can fill the log with them. Owned by the OperatorService; the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "service/host.hpp"

namespace whitewater::service {

class CommitProbe {
 public:
  static constexpr base::Duration interval = base::milliseconds(500);

  // Empty if the newest commit has succeeded, else etcd's error. `replica` outlives the call.
  net::Awaitable<std::string> prove(ReplicaAccess* replica);

 private:
  std::optional<base::Instant> ended_at_;  // the last attempt
  std::optional<std::string> error_;       // of that attempt; nothing: its caller went away
  bool is_running_ = false;
};

}  // namespace whitewater::service
