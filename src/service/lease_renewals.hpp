// LeaseRenewals: one command of the log for all leases that clients renew in one turn of the reactor. Owned by the
// LeaseService; reactor thread.
//
// A renewal is answered when this member has applied it. At etcd it needs no disk, no store and no large message. So a member that
// cannot apply entries in time asks the leader instead, also for the renewals that were waiting when it found that out.
#pragma once

#include <memory>
#include <vector>

#include "base/error.hpp"
#include "service/host.hpp"

namespace whitewater::service {

class LeaseRenewals {
 public:
  explicit LeaseRenewals(Host& host) : host_(host) {}

  // The granted time of each lease, in seconds; 0 where there is none. The host has a replica; at most
  // kv::lease_list_max ids.
  net::Awaitable<base::Result<kv::LeaseResponse>> renew(std::vector<kv::LeaseId> ids);
  // This member is sick in a way that holds its entries up, and may still reach the leader.
  [[nodiscard]] bool is_late() const;

 private:
  struct Batch;
  class Lead;
  class Waiter;

  net::Awaitable<base::Result<kv::LeaseResponse>> send(const std::vector<kv::LeaseId>* ids);
  net::Awaitable<base::Result<kv::LeaseResponse>> write_to_log(const std::vector<kv::LeaseId>* ids);
  net::Awaitable<void> wait_until_late();

  Host& host_;
  std::shared_ptr<Batch> gathering_;  // takes more leases until the turn ends
};

}  // namespace whitewater::service
