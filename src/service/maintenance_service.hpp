// MaintenanceService: etcd's service Maintenance, as far as it is served. Owned by the server; reactor thread.
#pragma once

#include "api/admin.hpp"
#include "service/call.hpp"
#include "service/host.hpp"

namespace whitewater::service {

class MaintenanceService {
 public:
  explicit MaintenanceService(Host& host) : host_(host) {}

  net::Awaitable<Answer<api::StatusResponse>> status(api::StatusRequest request, CallContext* context);
  // The state of the answering member's volume and store. An alarm ends with that state: nobody can raise one by hand.
  // To disarm one is to wait for the space that a compaction is freeing; damage cannot be disarmed.
  net::Awaitable<Answer<api::AlarmResponse>> alarm(api::AlarmRequest request, CallContext* context);
  // Of what a read sees now.
  net::Awaitable<Answer<api::HashResponse>> hash(api::HashRequest request, CallContext* context);
  // Of what a read at this revision sees: equal on all members that have it.
  net::Awaitable<Answer<api::HashKvResponse>> hash_kv(api::HashKvRequest request, CallContext* context);
  net::Awaitable<Answer<api::MoveLeaderResponse>> move_leader(api::MoveLeaderRequest request, CallContext* context);
  // Of this member. Reads and writes go on meanwhile, and so does the work when its caller gives up.
  net::Awaitable<Answer<api::DefragmentResponse>> defragment(api::DefragmentRequest request, CallContext* context);
  // Refused as etcd refuses what it cannot go back to: there is no older etcd here.
  net::Awaitable<Answer<api::DowngradeResponse>> downgrade(api::DowngradeRequest request, CallContext* context);

 private:
  Host& host_;
};

}  // namespace whitewater::service
