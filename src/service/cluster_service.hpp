// ClusterService: etcd's service Cluster: who is a member, and changes of that by command. Owned by Services; reactor
// thread. The rules of a change are the cluster's own (core, cluster).
#pragma once

#include "service/call/call.hpp"
#include "service/host.hpp"
#include "service/messages.hpp"

namespace whitewater::service {

class ClusterService {
 public:
  explicit ClusterService(Host& host) : host_(host) {}

  net::Awaitable<Answer<pb::MemberListResponse>> member_list(pb::MemberListRequest request, CallContext* context);
  // The process at the address joins by itself once it knows of this cluster, or once it is started. It begins as a
  // learner in any case.
  net::Awaitable<Answer<pb::MemberAddResponse>> member_add(pb::MemberAddRequest request, CallContext* context);
  net::Awaitable<Answer<pb::MemberRemoveResponse>> member_remove(pb::MemberRemoveRequest request, CallContext* context);
  // Members tell each other their addresses, so this changes only that of a member that was added and has not run yet.
  net::Awaitable<Answer<pb::MemberUpdateResponse>> member_update(pb::MemberUpdateRequest request, CallContext* context);
  net::Awaitable<Answer<pb::MemberPromoteResponse>> member_promote(pb::MemberPromoteRequest request,
                                                                   CallContext* context);

 private:
  // With all members but `leaver`.
  template <class Response>
  net::Awaitable<Reply<Response>> list(const Caller* caller, std::uint64_t leaver = 0);

  Host& host_;
};

}  // namespace whitewater::service
