// ClusterService: etcd's service Cluster: who is a member, and changes of that by command. Owned by the server; reactor
// thread. The rules of a change are the cluster's own (core, cluster).
#pragma once

#include "api/admin.hpp"
#include "service/call.hpp"
#include "service/host.hpp"

namespace whitewater::service {

class ClusterService {
 public:
  explicit ClusterService(Host& host) : host_(host) {}

  net::Awaitable<Answer<api::MemberListResponse>> member_list(api::MemberListRequest request, CallContext* context);
  // The process at the address joins by itself once it knows of this cluster, or once it is started. It begins as a
  // learner in any case.
  net::Awaitable<Answer<api::MemberAddResponse>> member_add(api::MemberAddRequest request, CallContext* context);
  net::Awaitable<Answer<api::MemberListResponse>> member_remove(api::MemberRemoveRequest request, CallContext* context);
  // Members tell each other their addresses, so this changes only that of a member that was added and has not run yet.
  net::Awaitable<Answer<api::MemberListResponse>> member_update(api::MemberUpdateRequest request, CallContext* context);
  net::Awaitable<Answer<api::MemberListResponse>> member_promote(api::MemberPromoteRequest request,
                                                                 CallContext* context);

 private:
  [[nodiscard]] net::Awaitable<std::vector<api::Member>> members(Caller caller);

  Host& host_;
};

}  // namespace whitewater::service
