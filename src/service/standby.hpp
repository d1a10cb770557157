// Standby is the interface that the services use while their cluster is, or is about to become, a standby that
// replicates a source cluster (docs/decisions/0025). It is implemented in src/standby, and called on the replica's
// thread. Any call may find that the cluster has been promoted in the meantime.
#pragma once

#include <optional>
#include <vector>

#include "api/errors.hpp"
#include "base/flow.hpp"
#include "base/result.hpp"
#include "kv/types.hpp"
#include "net/reactor.hpp"

namespace whitewater::service {

class Standby {
 public:
  using Refusal = std::optional<api::Status>;
  // The result of a request that a standby cluster sends to the source cluster that it replicates. It is nullopt if the
  // standby has meanwhile taken over from the source, and the source has not executed the request. The caller must then
  // execute the request locally.
  template <class T>
  using FromSource = std::optional<boost::system::result<T, api::Status>>;

  virtual ~Standby() = default;

  // Returns the error for client reads while the keys must not be served, or nullopt if they may be served.
  [[nodiscard]] virtual Refusal withholds_keys() const = 0;
  // Waits while the standby's store is unreadable because a snapshot or a large revision is only partly applied. The
  // wait ends after the request timeout. The function does not wait for the standby's very first snapshot.
  virtual net::Awaitable<void> wait_for_keys() = 0;
  // Returns true if the standby cannot serve current data.
  [[nodiscard]] virtual bool is_stale() const = 0;
  // Waits until the local store contains everything that the source cluster had when this function was called. Call it
  // after a read barrier.
  virtual net::Awaitable<Refusal> catch_up() = 0;
  // Forwards a write, a lease grant, a lease revocation or lease renewals to the source cluster, and returns once the
  // local store reflects the command. The Guard must have admitted the command.
  virtual net::Awaitable<FromSource<kv::CommandResponse>> forward(const kv::Command* command, base::Flow flow) = 0;
  // lease_time() and leases() query the source cluster's leases. Call catch_up() before either of them. lease_time()
  // returns a TTL of zero if the lease does not exist.
  virtual net::Awaitable<FromSource<kv::Lease>> lease_time(kv::LeaseId id) = 0;
  virtual net::Awaitable<FromSource<std::vector<kv::LeaseId>>> leases() = 0;
};

}  // namespace whitewater::service
