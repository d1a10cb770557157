#include "service/cluster_service.hpp"

#include <algorithm>
#include <utility>

#include "base/url.hpp"
#include "service/guard.hpp"

namespace whitewater::service {
namespace {

// "host:port" of the first peer URL, at which the member is dialled. Nothing unless each is an address of a member.
std::optional<std::string> address_of(const std::vector<std::string>& peer_urls) {
  const auto is_valid = [](const std::string& url) {
    const auto address = base::address_of_url(url);
    return address && address->size() <= core::member_name_bytes_max;
  };
  if (peer_urls.empty() || !base::fit_url_limits(peer_urls) || !std::ranges::all_of(peer_urls, is_valid)) {
    return std::nullopt;
  }
  return base::address_of_url(peer_urls.front());
}

void describe(const Member& member, const std::string& default_scheme, pb::Member& to) {
  to.set_id(member.id);
  to.set_name(member.name);
  for (const std::string& url : member.peer_urls) to.add_peerurls(url);
  for (const std::string& url : member.client_urls)
    to.add_clienturls(base::has_scheme(url) ? url : default_scheme + url);
  to.set_islearner(member.is_learner);
}

}  // namespace

template <class Response>
net::Awaitable<Reply<Response>> ClusterService::list(const Caller* caller, std::uint64_t leaver) {
  // etcd's clients take their endpoints from this list, and would give up TLS for an http:// one.
  const bool uses_tls = caller->origin && caller->origin->is_encrypted && !caller->origin->is_member;
  // etcd sends no revision with what is about the cluster.
  Reply<Response> reply{make_header(host_, 0), {}};
  const std::vector<Member> members = co_await host_.members();
  for (const Member& member : members) {
    if (member.id != leaver) describe(member, uses_tls ? "https://" : "http://", *reply.response.add_members());
  }
  co_return reply;
}

net::Awaitable<Answer<pb::MemberListResponse>> ClusterService::member_list(pb::MemberListRequest request,
                                                                           CallContext* context) {
  const Reach reach = request.linearizable() ? Reach::cluster : Reach::member;
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("MemberList", reach))) {
    co_return std::move(*refused);
  }
  if (request.linearizable()) {
    const auto barrier = co_await host_.replica()->read_barrier();
    if (!barrier) co_return api::to_status(barrier.error());
  }
  co_return co_await list<pb::MemberListResponse>(&context->caller);
}

net::Awaitable<Answer<pb::MemberAddResponse>> ClusterService::member_add(pb::MemberAddRequest request,
                                                                         CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberAdd", Reach::cluster))) {
    co_return std::move(*refused);
  }
  Invitation invitation{{request.peerurls().begin(), request.peerurls().end()}, request.islearner(), request.mustrun()};
  const auto address = address_of(invitation.peer_urls);
  if (!address) co_return api::to_status(api::Error::invalid_member_urls);
  if (!host_.is_steady_for_change({})) co_return api::to_status(api::Error::unhealthy_cluster);
  Audit audit(host_.guard(), context->caller, "MemberAdd", {{"address", *address}});
  const auto added = co_await host_.invite(*address, std::move(invitation));
  audit.set_outcome(added);
  if (!added && added.error() == base::Errc::member_exists) co_return api::to_status(api::Error::peer_urls_exist);
  if (!added) {
    co_return api::Status{api::GrpcCode::failed_precondition,
                          "etcdserver: " + *address + " does not join: " + added.error().message()};
  }
  auto reply = co_await list<pb::MemberAddResponse>(&context->caller);
  const auto& members = reply.response.members();
  const auto row = std::find_if(members.begin(), members.end(),
                                [&](const pb::Member& member) { return member.id() == added->value; });
  if (row == members.end()) co_return api::to_status(api::Error::member_not_found);
  *reply.response.mutable_member() = *row;
  co_return reply;
}

net::Awaitable<Answer<pb::MemberRemoveResponse>> ClusterService::member_remove(pb::MemberRemoveRequest request,
                                                                               CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberRemove", Reach::cluster))) {
    co_return std::move(*refused);
  }
  if (request.id() == 0) co_return api::to_status(api::Error::member_not_found);
  base::Duration limit{0};
  if (context->deadline) limit = std::max<base::Duration>(*context->deadline - net::now(), base::milliseconds(1));
  if (!host_.is_steady_for_change(base::NodeId(request.id()))) co_return api::to_status(api::Error::unhealthy_cluster);
  Audit audit(host_.guard(), context->caller, "MemberRemove", {{"member_id", base::to_hex(request.id())}});
  const auto removed = co_await host_.remove(base::NodeId(request.id()), limit);
  audit.set_outcome(removed);
  if (!removed) co_return api::to_status(removed.error());
  // A member that has removed itself does not get the entry of its removal, so its configuration still names it.
  co_return co_await list<pb::MemberRemoveResponse>(&context->caller, request.id());
}

net::Awaitable<Answer<pb::MemberUpdateResponse>> ClusterService::member_update(pb::MemberUpdateRequest request,
                                                                               CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberUpdate", Reach::cluster))) {
    co_return std::move(*refused);
  }
  std::vector<std::string> peer_urls(request.peerurls().begin(), request.peerurls().end());
  const bool has_urls = !peer_urls.empty();
  const auto address = address_of(peer_urls);
  if (has_urls && !address) co_return api::to_status(api::Error::invalid_member_urls);
  const base::NodeId id(request.id());
  if (!host_.replica()->node().configuration().contains(id)) co_return api::to_status(api::Error::member_not_found);
  if (!address) co_return api::to_status(api::Error::invalid_member_urls);
  Audit audit(host_.guard(), context->caller, "MemberUpdate", {{"member_id", base::to_hex(id)}, {"address", *address}});
  const auto moved = co_await host_.update_member(id, *address, std::move(peer_urls));
  audit.set_outcome(moved);
  if (!moved && moved.error() == base::Errc::member_exists) co_return api::to_status(api::Error::peer_urls_exist);
  if (!moved && moved.error() != base::Errc::not_found) co_return api::to_status(moved.error());
  if (!moved) {
    co_return api::Status{
        api::GrpcCode::failed_precondition,
        "etcdserver: a member tells the others its address itself: start it with --advertise " + *address + " instead"};
  }
  co_return co_await list<pb::MemberUpdateResponse>(&context->caller);
}

net::Awaitable<Answer<pb::MemberPromoteResponse>> ClusterService::member_promote(pb::MemberPromoteRequest request,
                                                                                 CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberPromote", Reach::cluster))) {
    co_return std::move(*refused);
  }
  if (request.id() == 0) co_return api::to_status(api::Error::member_not_found);
  Audit audit(host_.guard(), context->caller, "MemberPromote", {{"member_id", base::to_hex(request.id())}});
  const auto changed = co_await host_.replica()->change(
      {{{core::ChangeKind::promote, {base::NodeId(request.id()), {}}}}, "member promote, by command"});
  audit.set_outcome(changed);
  const bool is_voter_already = changed.has_error() && changed.error() == base::Errc::member_exists;
  if (is_voter_already) co_return api::to_status(api::Error::member_not_learner);
  if (!changed) co_return api::to_status(changed.error());
  co_return co_await list<pb::MemberPromoteResponse>(&context->caller);
}

}  // namespace whitewater::service
