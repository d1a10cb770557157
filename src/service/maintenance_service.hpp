// MaintenanceService: etcd's service Maintenance, as far as it is served. Owned by Services; reactor thread.
#pragma once

#include "service/call/call.hpp"
#include "service/host.hpp"
#include "service/messages.hpp"

namespace whitewater::service {

// Damage keeps this member from judging a caller. It then tells everybody its status and its alarm, as its
// metrics do, and nothing of its store.
[[nodiscard]] bool is_out_for_damage(Host& host);
// For a caller that was admitted, or while is_out_for_damage().
[[nodiscard]] Reply<pb::StatusResponse> status_of(Host& host);

class MaintenanceService {
 public:
  explicit MaintenanceService(Host& host) : host_(host) {}

  net::Awaitable<Answer<pb::StatusResponse>> status(pb::StatusRequest request, CallContext* context);
  // Only the alarms that stop the answering member, because `etcdctl endpoint health` fails on any alarm. For the same
  // reason a member that sends its clients away gives no empty list. An alarm ends with its cause: nobody can raise one by hand.
  // To disarm one is to wait for the space that a compaction is freeing; damage cannot be disarmed.
  net::Awaitable<Answer<pb::AlarmResponse>> alarm(pb::AlarmRequest request, CallContext* context);
  // Of what a read sees now.
  net::Awaitable<Answer<pb::HashResponse>> hash(pb::HashRequest request, CallContext* context);
  // Of what a read at this revision sees: equal on all members that have it.
  net::Awaitable<Answer<pb::HashKVResponse>> hash_kv(pb::HashKVRequest request, CallContext* context);
  net::Awaitable<Answer<pb::MoveLeaderResponse>> move_leader(pb::MoveLeaderRequest request, CallContext* context);
  // Of this member. Reads and writes go on meanwhile, and so does the work when its caller gives up.
  net::Awaitable<Answer<pb::DefragmentResponse>> defragment(pb::DefragmentRequest request, CallContext* context);
  // Refused as etcd refuses what it cannot go back to: there is no older etcd here.
  net::Awaitable<Answer<pb::DowngradeResponse>> downgrade(pb::DowngradeRequest request, CallContext* context);

 private:
  Host& host_;
};

}  // namespace whitewater::service
