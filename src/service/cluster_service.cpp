#include "service/cluster_service.hpp"

#include <algorithm>
#include <utility>

#include "discovery/candidate.hpp"
#include "service/guard.hpp"

namespace whitewater::service {
namespace {

// "host:port" of the one peer URL, or nothing when it is no address of a member.
std::optional<std::string> address_of(std::vector<std::string> peer_urls) {
  if (peer_urls.size() != 1) return std::nullopt;
  std::string address = std::move(peer_urls.front());
  if (address.starts_with("http://")) address.erase(0, 7);
  if (address.starts_with("https://")) address.erase(0, 8);
  while (address.ends_with('/')) address.pop_back();
  if (!discovery::parse_host_port(address, discovery::raft_port_default)) return std::nullopt;
  return address;
}

}  // namespace

std::vector<api::Member> ClusterService::members(const Caller& caller) {
  // etcd's clients take their endpoints from this list, and would give up TLS for an http:// one.
  const bool uses_tls = caller.origin && caller.origin->is_encrypted && !caller.origin->is_member;
  std::vector<api::Member> members;
  const core::Configuration& configuration = host_.replica()->node().configuration();
  for (const core::Member& known : configuration.members()) {
    const std::string url = "http://" + known.name;
    members.push_back({known.id.value,
                       host_.name_of(known),
                       {url},
                       {uses_tls ? "https://" + known.name : url},
                       configuration.is_learner(known.id)});
  }
  return members;
}

net::Awaitable<Answer<api::MemberListResponse>> ClusterService::member_list(api::MemberListRequest request,
                                                                            CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("MemberList"))) {
    co_return std::move(*refused);
  }
  if (request.linearizable) {
    const auto barrier = co_await host_.replica()->read_barrier();
    if (!barrier) co_return api::to_status(barrier.error());
  }
  co_return Reply<api::MemberListResponse>{make_header(host_), {members(context->caller)}};
}

net::Awaitable<Answer<api::MemberAddResponse>> ClusterService::member_add(api::MemberAddRequest request,
                                                                          CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberAdd"))) {
    co_return std::move(*refused);
  }
  const auto address = address_of(std::move(request.peer_urls));
  if (!address) co_return api::to_status(api::Error::invalid_member_urls);
  if (!host_.is_steady_for_change({})) co_return api::to_status(api::Error::unhealthy_cluster);
  Audit audit(host_.guard(), context->caller, "MemberAdd", {{"address", *address}});
  const auto added = co_await host_.invite(*address, request.must_run);
  audit.set_outcome(added);
  if (!added && added.error() == base::Errc::member_exists) co_return api::to_status(api::Error::peer_urls_exist);
  if (!added) {
    co_return api::Status{api::GrpcCode::failed_precondition,
                          "etcdserver: " + *address + " does not join: " + added.error().message()};
  }
  api::MemberAddResponse response{{}, members(context->caller)};
  const auto row = std::find_if(response.members.begin(), response.members.end(),
                                [&](const api::Member& member) { return member.id == added->value; });
  if (row == response.members.end()) co_return api::to_status(api::Error::member_not_found);
  response.member = *row;
  co_return Reply<api::MemberAddResponse>{make_header(host_), std::move(response)};
}

net::Awaitable<Answer<api::MemberListResponse>> ClusterService::member_remove(api::MemberRemoveRequest request,
                                                                              CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberRemove"))) {
    co_return std::move(*refused);
  }
  if (request.id == 0) co_return api::to_status(api::Error::member_not_found);
  base::Duration limit{0};
  if (context->deadline) limit = std::max<base::Duration>(*context->deadline - net::now(), base::milliseconds(1));
  if (!host_.is_steady_for_change(base::NodeId(request.id))) co_return api::to_status(api::Error::unhealthy_cluster);
  Audit audit(host_.guard(), context->caller, "MemberRemove", {{"member_id", base::to_hex(request.id)}});
  const auto removed = co_await host_.remove(base::NodeId(request.id), limit);
  audit.set_outcome(removed);
  if (!removed) co_return api::to_status(removed.error());
  std::vector<api::Member> staying = members(context->caller);
  // A member that has removed itself does not get the entry of its removal, so its configuration still names it.
  std::erase_if(staying, [&](const api::Member& member) { return member.id == request.id; });
  co_return Reply<api::MemberListResponse>{make_header(host_), {std::move(staying)}};
}

net::Awaitable<Answer<api::MemberListResponse>> ClusterService::member_update(api::MemberUpdateRequest request,
                                                                              CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberUpdate"))) {
    co_return std::move(*refused);
  }
  const bool has_urls = !request.peer_urls.empty();
  const auto address = address_of(std::move(request.peer_urls));
  if (has_urls && !address) co_return api::to_status(api::Error::invalid_member_urls);
  const std::vector<core::Member> known = host_.replica()->node().configuration().members();
  const auto member = std::ranges::find(known, base::NodeId(request.id), &core::Member::id);
  if (member == known.end()) co_return api::to_status(api::Error::member_not_found);
  if (!address) co_return api::to_status(api::Error::invalid_member_urls);
  base::Result<void> moved;
  if (member->name != *address) {
    if (std::ranges::count(known, *address, &core::Member::name) != 0)
      co_return api::to_status(api::Error::peer_urls_exist);
    Audit audit(host_.guard(), context->caller, "MemberUpdate",
                {{"member_id", base::to_hex(request.id)}, {"address", *address}});
    moved = co_await host_.move_place(member->id, *address);
    audit.set_outcome(moved);
  }
  if (!moved && moved.error() != base::Errc::not_found) co_return api::to_status(moved.error());
  if (!moved) {
    co_return api::Status{
        api::GrpcCode::failed_precondition,
        "etcdserver: a member tells the others its address itself: start it with --advertise " + *address + " instead"};
  }
  co_return Reply<api::MemberListResponse>{make_header(host_), {members(context->caller)}};
}

net::Awaitable<Answer<api::MemberListResponse>> ClusterService::member_promote(api::MemberPromoteRequest request,
                                                                               CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MemberPromote"))) {
    co_return std::move(*refused);
  }
  if (request.id == 0) co_return api::to_status(api::Error::member_not_found);
  Audit audit(host_.guard(), context->caller, "MemberPromote", {{"member_id", base::to_hex(request.id)}});
  const auto changed = co_await host_.replica()->change(
      {{{core::ChangeKind::promote, {base::NodeId(request.id), {}}}}, "member promote, by command"});
  audit.set_outcome(changed);
  const bool is_voter_already = changed.has_error() && changed.error() == base::Errc::member_exists;
  if (is_voter_already) co_return api::to_status(api::Error::member_not_learner);
  if (!changed) co_return api::to_status(changed.error());
  co_return Reply<api::MemberListResponse>{make_header(host_), {members(context->caller)}};
}

}  // namespace whitewater::service
