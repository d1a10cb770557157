// Standby: what the services ask while their cluster is a standby, or is about to be one (docs/decisions/0025). Implemented in
// src/standby; the replica's thread. Each call may find that the cluster has been promoted meanwhile.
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
  // Nothing: the cluster has been promoted, and the source has done nothing. The caller goes on as in any cluster.
  template <class T>
  using FromSource = std::optional<boost::system::result<T, api::Status>>;

  virtual ~Standby() = default;

  // Why no client may see the keys now; nothing: they may.
  [[nodiscard]] virtual Refusal withholds_keys() const = 0;
  // Returns when they may, or when waiting is of no use.
  virtual net::Awaitable<void> wait_for_keys() = 0;
  // It cannot serve current data.
  [[nodiscard]] virtual bool is_stale() const = 0;
  // After a read barrier. Returns when the store has all that the source had at the call.
  virtual net::Awaitable<Refusal> catch_up() = 0;
  // A write, a grant, a revocation or renewals, which the guard has admitted. Returns when the store shows it.
  virtual net::Awaitable<FromSource<kv::CommandResponse>> forward(const kv::Command* command, base::Flow flow) = 0;
  // These two after catch_up(). The TTL is zero if there is no such lease.
  virtual net::Awaitable<FromSource<kv::Lease>> lease_time(kv::LeaseId id) = 0;
  virtual net::Awaitable<FromSource<std::vector<kv::LeaseId>>> leases() = 0;
};

}  // namespace whitewater::service
