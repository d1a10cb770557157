// LeaseRenewals: one command of the log for all leases that clients renew in one turn of the reactor. Owned by the
// LeaseService; reactor thread.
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

 private:
  struct Batch;
  class Lead;
  class Waiter;

  Host& host_;
  std::shared_ptr<Batch> gathering_;  // takes more leases until the turn ends
};

}  // namespace whitewater::service
