// CommitProbe checks that the cluster can commit, by proposing a command that changes nothing. Health probes need no
// authentication, so all probes within one interval share a single commit. This keeps anyone from filling the log with
// probes. The OperatorService owns this object, and it runs on the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "service/host.hpp"

namespace whitewater::service {

class CommitProbe {
 public:
  static constexpr base::Duration interval = base::milliseconds(500);

  // Returns an empty string if the latest trial commit succeeded, and otherwise etcd's error message. `replica` must
  // outlive the call.
  net::Awaitable<std::string> prove(ReplicaAccess* replica);

 private:
  std::optional<base::Instant> ended_at_;  // The time at which the last trial commit ended.
  // The error of the last trial commit, or an empty string after a success. It is nullopt while the commit is in
  // progress, or if its caller cancelled it.
  std::optional<std::string> error_;
  bool is_running_ = false;
};

}  // namespace whitewater::service
