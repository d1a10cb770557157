#include "service/maintenance_service.hpp"

#include <algorithm>

#include "api/version.hpp"
#include "kv/standby_steps.hpp"
#include "service/guard.hpp"
#include "service/store_hash.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration move_leader_limit = base::seconds(5);
// etcdctl gives up after 5 s.
constexpr base::Duration disarm_limit = base::seconds(3);
constexpr base::Duration disarm_poll_interval = base::milliseconds(20);

struct Alarm {
  base::NodeId member;  // of a fence: the id that its standby has chosen
  pb::AlarmType type = pb::NONE;
};

bool is_damaged(Host& host) {
  // The store knows of its damage a moment before the report does.
  return host.guard().state().is_store_damaged || host.condition() != repair::Condition::whole;
}

// NONE asks for all.
std::vector<Alarm> alarms_of(Host& host, pb::AlarmType wanted) {
  std::vector<Alarm> alarms;
  if (!is_out_for_damage(host) &&
      host.space_alarm().list(host.replica()->is_space_used_up(), host.replica()->store().current_revision()))
    alarms.push_back({host.node(), pb::NOSPACE});
  if (is_damaged(host)) alarms.push_back({host.node(), pb::CORRUPT});
  if (!is_out_for_damage(host)) {
    for (const std::uint64_t id : host.replica()->store().standby().fences)
      alarms.push_back({base::NodeId(id), pb::CORRUPT});
  }
  std::erase_if(alarms, [&](const Alarm& alarm) { return wanted != pb::NONE && alarm.type != wanted; });
  return alarms;
}

api::ResponseHeader header_of(Host& host) { return is_out_for_damage(host) ? make_header(host, 0) : make_header(host); }

// As etcd's alarm CORRUPT, but for an id that no member has: that of a member means damage.
net::Awaitable<Answer<pb::AlarmResponse>> change_fence(Host* host, kv::ChangeFence fence, const Caller* caller) {
  if (auto refused = host->guard().refusal_of(calls::never_forwarded)) co_return std::move(*refused);
  if (auto refused = co_await host->require(base::Feature::standby)) co_return std::move(*refused);
  Audit audit(host->guard(), *caller, fence.is_raised ? "Fence" : "FenceLift", {{"id", base::to_hex(fence.id)}});
  const Guard::Refusal refusal = refusal_in(co_await host->replica()->write(net::now(), kv::encode_step(fence)));
  audit.set_outcome(refusal);
  if (refusal) co_return *refusal;
  Reply<pb::AlarmResponse> reply{make_header(*host), {}};
  pb::AlarmMember& row = *reply.response.add_alarms();
  row.set_memberid(fence.id);
  row.set_alarm(pb::CORRUPT);
  co_return reply;
}

bool is_freeing_space(const kv::Store& store) {
  return store.physically_compacted_revision() < store.compact_revision();
}

// "3.5" or "3.5.0".
bool is_version(std::string_view text) {
  const auto dots = std::ranges::count(text, '.');
  const bool is_plain = std::ranges::all_of(text, [](char c) { return c == '.' || (c >= '0' && c <= '9'); });
  return is_plain && (dots == 1 || dots == 2) && !text.starts_with('.') && !text.ends_with('.') &&
         text.find("..") == std::string_view::npos;
}

}  // namespace

bool is_out_for_damage(Host& host) { return !host.guard().serves(calls::store) && is_damaged(host); }

Reply<pb::StatusResponse> status_of(Host& host) {
  const ReplicaAccess* replica = host.replica();
  const bool tells_of_store = !is_out_for_damage(host);
  const kv::StoreSize size = tells_of_store ? replica->store().size() : kv::StoreSize();
  pb::StatusResponse status;
  status.set_version(std::string(api::emulated_etcd_version));
  status.set_storageversion(std::string(api::emulated_storage_version));
  status.set_dbsize(static_cast<std::int64_t>(size.total_bytes));
  // Never zero, which the answer would leave out: tools divide by it.
  status.set_dbsizeinuse(std::max<std::int64_t>(static_cast<std::int64_t>(size.in_use_bytes), 1));
  if (tells_of_store) status.set_raftappliedindex(replica->store().applied_index().value);
  if (replica != nullptr) {
    const core::Node& node = replica->node();
    status.set_leader(node.leader().value);
    status.set_raftindex(node.committed().value);
    status.set_raftterm(node.term().value);
    status.set_islearner(node.configuration().is_learner(node.id()));
    status.set_dbsizequota(static_cast<std::int64_t>(replica->quota_bytes()));
  }
  status.mutable_downgradeinfo();  // etcd sends it even when it is empty
  for (const Alarm& alarm : alarms_of(host, pb::NONE)) {
    // As etcd's servers print it.
    status.add_errors("memberID:" + std::to_string(alarm.member.value) + " alarm:" + pb::AlarmType_Name(alarm.type) +
                      " ");
  }
  if (is_damaged(host) || !host.guard().serves(calls::any)) {
    if (std::string trouble = host.trouble(); !trouble.empty()) status.add_errors(std::move(trouble));
  }
  if (status.leader() == 0) status.add_errors(api::to_status(api::Error::no_leader).message);
  return {header_of(host), std::move(status)};
}

net::Awaitable<Answer<pb::StatusResponse>> MaintenanceService::status(pb::StatusRequest /*request*/,
                                                                      CallContext* context) {
  if (is_out_for_damage(host_)) co_return status_of(host_);
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("Status"))) {
    co_return std::move(*refused);
  }
  co_return status_of(host_);
}

net::Awaitable<Answer<pb::AlarmResponse>> MaintenanceService::alarm(pb::AlarmRequest request, CallContext* context) {
  const bool is_list = request.action() == pb::AlarmRequest::GET;
  if (!is_list || !is_out_for_damage(host_)) {
    const Need need = is_list ? any_user("Alarm") : administrator("Alarm");
    if (auto refused = co_await host_.guard().admit(&context->caller, need)) co_return std::move(*refused);
  }
  const ReplicaAccess* replica = host_.replica();
  const bool raises = request.action() == pb::AlarmRequest::ACTIVATE;
  if (!is_list && request.alarm() == pb::CORRUPT) {
    const std::uint64_t id = request.memberid();
    const bool is_fence = raises ? id != 0 && !replica->node().configuration().contains(base::NodeId(id))
                                 : replica->store().standby().fences.contains(id);
    if (is_fence) co_return co_await change_fence(&host_, {id, raises}, &context->caller);
  }
  if (raises) {
    co_return api::Status{
        api::GrpcCode::unimplemented,
        "an alarm follows the state of a member's volume and store: it cannot be raised by a request"};
  }
  std::vector<Alarm> alarms = alarms_of(host_, request.alarm());
  if (is_list && alarms.empty() && host_.sends_clients_away()) {
    co_return api::Status{api::GrpcCode::unavailable,
                          "etcdserver: this member has no alarm, but takes no clients; `whitewater doctor` tells why"};
  }
  if (request.action() == pb::AlarmRequest::DEACTIVATE) {
    std::erase_if(alarms, [](const Alarm& alarm) { return alarm.type == pb::CORRUPT; });
    const base::Instant give_up = net::now() + disarm_limit;
    while (replica->is_space_used_up() && is_freeing_space(replica->store()) && net::now() < give_up) {
      co_await net::sleep_for(disarm_poll_interval);
    }
    if (!alarms.empty()) host_.space_alarm().disarm(replica->store().current_revision());
  }
  pb::AlarmResponse response;
  for (const Alarm& alarm : alarms) {
    pb::AlarmMember& row = *response.add_alarms();
    row.set_memberid(alarm.member.value);
    row.set_alarm(alarm.type);
  }
  co_return Reply<pb::AlarmResponse>{header_of(host_), std::move(response)};
}

net::Awaitable<Answer<pb::HashResponse>> MaintenanceService::hash(pb::HashRequest /*request*/, CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Hash"))) {
    co_return std::move(*refused);
  }
  const auto found = co_await hash_store(host_.replica(), 0);
  if (!found) co_return found.error();
  Reply<pb::HashResponse> reply{make_header(host_), {}};
  reply.response.set_hash(found->hash);
  co_return reply;
}

net::Awaitable<Answer<pb::HashKVResponse>> MaintenanceService::hash_kv(pb::HashKVRequest request,
                                                                       CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("HashKV"))) {
    co_return std::move(*refused);
  }
  const auto found = co_await hash_store(host_.replica(), request.revision());
  if (!found) co_return found.error();
  Reply<pb::HashKVResponse> reply{make_header(host_), {}};
  reply.response.set_hash(found->hash);
  reply.response.set_compact_revision(found->compact_revision);
  reply.response.set_hash_revision(found->revision);
  co_return reply;
}

net::Awaitable<Answer<pb::MoveLeaderResponse>> MaintenanceService::move_leader(pb::MoveLeaderRequest request,
                                                                               CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MoveLeader"))) {
    co_return std::move(*refused);
  }
  const core::Node& node = host_.replica()->node();
  const base::NodeId target(request.targetid());
  if (node.leader() != node.id()) co_return api::to_status(api::Error::not_leader);
  if (!node.configuration().is_voter(target)) co_return api::to_status(api::Error::bad_leader_transferee);
  const bool has_moved = target == node.id() || co_await host_.replica()->move_leadership(target, move_leader_limit);
  if (!has_moved) co_return api::to_status(api::Error::timed_out);
  co_return Reply<pb::MoveLeaderResponse>{};  // etcd sends no header
}

net::Awaitable<Answer<pb::DefragmentResponse>> MaintenanceService::defragment(pb::DefragmentRequest /*request*/,
                                                                              CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Defragment"))) {
    co_return std::move(*refused);
  }
  if (!co_await host_.replica()->defragment()) {
    co_return api::Status{api::GrpcCode::resource_exhausted,
                          "etcdserver: the volume is too full to defragment; free 64 MiB on it, or enlarge it"};
  }
  co_return Reply<pb::DefragmentResponse>{};  // etcd sends no header
}

net::Awaitable<Answer<pb::DowngradeResponse>> MaintenanceService::downgrade(pb::DowngradeRequest request,
                                                                            CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Downgrade"))) {
    co_return std::move(*refused);
  }
  if (request.action() == pb::DowngradeRequest::CANCEL) {
    const std::string_view version = api::emulated_cluster_version;
    Reply<pb::DowngradeResponse> reply{make_header(host_), {}};
    reply.response.set_version(std::string(version.substr(0, version.rfind('.'))));
    co_return reply;
  }
  if (!is_version(request.version())) co_return api::to_status(api::Error::wrong_downgrade_target_format);
  co_return api::to_status(api::Error::invalid_downgrade_target);
}

}  // namespace whitewater::service
