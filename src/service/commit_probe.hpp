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

  // Proposes a no-op write to check that the cluster can commit. The result of a recent check is reused. Returns an
  // empty string on success, and otherwise etcd's error message. `replica` must outlive the call.
  net::Awaitable<std::string> prove(ReplicaAccess* replica);

 private:
  std::optional<base::Instant> ended_at_;  // The time at which the last no-op write of prove() ended.
  // The error of the last no-op write of prove(), or an empty string if it was committed. It is nullopt while that
  // write is in progress, or if it was cancelled.
  std::optional<std::string> error_;
  bool is_running_ = false;
};

}  // namespace whitewater::service
