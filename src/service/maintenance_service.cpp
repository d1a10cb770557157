#include "service/maintenance_service.hpp"

#include <algorithm>

#include "api/version.hpp"
#include "service/guard.hpp"
#include "service/store_hash.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration move_leader_limit = base::seconds(5);
// etcdctl gives up after 5 s.
constexpr base::Duration disarm_limit = base::seconds(3);
constexpr base::Duration disarm_poll_interval = base::milliseconds(20);

std::vector<api::AlarmMember> alarms_of(Host& host, api::AlarmType type) {
  std::vector<api::AlarmMember> alarms;
  const std::uint64_t self = host.node().value;
  if (host.space_alarm().list(host.replica()->is_space_used_up(), host.replica()->store().current_revision()))
    alarms.push_back({self, api::AlarmType::no_space});
  const auto failure = host.replica()->store().failure();
  if (failure && failure->is_damage) alarms.push_back({self, api::AlarmType::corrupt});
  std::erase_if(alarms, [&](const api::AlarmMember& row) { return type != api::AlarmType::none && row.alarm != type; });
  return alarms;
}

// As etcd's servers print it.
std::string text_of(const api::AlarmMember& row) {
  return "memberID:" + std::to_string(row.member_id) +
         " alarm:" + (row.alarm == api::AlarmType::no_space ? "NOSPACE " : "CORRUPT ");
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

net::Awaitable<Answer<api::StatusResponse>> MaintenanceService::status(api::StatusRequest /*request*/,
                                                                       CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, any_user("Status"))) {
    co_return std::move(*refused);
  }
  const ReplicaAccess* replica = host_.replica();
  const core::Node& node = replica->node();
  const kv::StoreSize size = replica->store().size();
  api::StatusResponse status;
  status.version = api::emulated_etcd_version;
  status.storage_version = api::emulated_storage_version;
  status.db_size_bytes = static_cast<std::int64_t>(size.total_bytes);
  // Never zero, which the answer would leave out: tools divide by it.
  status.db_size_in_use_bytes = std::max<std::int64_t>(static_cast<std::int64_t>(size.in_use_bytes), 1);
  status.leader = node.leader().value;
  status.raft_index = node.committed().value;
  status.raft_term = node.term().value;
  status.raft_applied_index = replica->store().applied_index().value;
  status.is_learner = node.configuration().is_learner(node.id());
  status.db_size_quota_bytes = static_cast<std::int64_t>(replica->quota_bytes());
  for (const api::AlarmMember& row : alarms_of(host_, api::AlarmType::none)) status.errors.push_back(text_of(row));
  co_return Reply<api::StatusResponse>{make_header(host_), std::move(status)};
}

net::Awaitable<Answer<api::AlarmResponse>> MaintenanceService::alarm(api::AlarmRequest request, CallContext* context) {
  const Need need = request.action == api::AlarmAction::get ? any_user("Alarm") : administrator("Alarm");
  if (auto refused = co_await host_.guard().admit(&context->caller, need)) {
    co_return std::move(*refused);
  }
  const ReplicaAccess* replica = host_.replica();
  if (request.action == api::AlarmAction::activate) {
    co_return api::Status{
        api::GrpcCode::unimplemented,
        "an alarm follows the state of a member's volume and store: it cannot be raised by a request"};
  }
  api::AlarmResponse response{alarms_of(host_, request.alarm)};
  if (request.action == api::AlarmAction::deactivate) {
    std::erase_if(response.alarms, [](const api::AlarmMember& row) { return row.alarm != api::AlarmType::no_space; });
    const base::Instant give_up = net::now() + disarm_limit;
    while (replica->is_space_used_up() && is_freeing_space(replica->store()) && net::now() < give_up) {
      co_await net::sleep_for(disarm_poll_interval);
    }
    if (!response.alarms.empty()) host_.space_alarm().disarm(replica->store().current_revision());
  }
  co_return Reply<api::AlarmResponse>{make_header(host_), std::move(response)};
}

net::Awaitable<Answer<api::HashResponse>> MaintenanceService::hash(api::HashRequest /*request*/, CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Hash"))) {
    co_return std::move(*refused);
  }
  const auto found = co_await hash_store(host_.replica(), 0);
  if (!found) co_return found.error();
  co_return Reply<api::HashResponse>{make_header(host_), {found->hash}};
}

net::Awaitable<Answer<api::HashKvResponse>> MaintenanceService::hash_kv(api::HashKvRequest request,
                                                                        CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("HashKV"))) {
    co_return std::move(*refused);
  }
  const auto found = co_await hash_store(host_.replica(), request.revision);
  if (!found) co_return found.error();
  co_return Reply<api::HashKvResponse>{make_header(host_), {found->hash, found->compact_revision, found->revision}};
}

net::Awaitable<Answer<api::MoveLeaderResponse>> MaintenanceService::move_leader(api::MoveLeaderRequest request,
                                                                                CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("MoveLeader"))) {
    co_return std::move(*refused);
  }
  const core::Node& node = host_.replica()->node();
  const base::NodeId target(request.target_id);
  if (node.leader() != node.id()) co_return api::to_status(api::Error::not_leader);
  if (!node.configuration().is_voter(target)) co_return api::to_status(api::Error::bad_leader_transferee);
  const bool has_moved = target == node.id() || co_await host_.replica()->move_leadership(target, move_leader_limit);
  if (!has_moved) co_return api::to_status(api::Error::timed_out);
  co_return Reply<api::MoveLeaderResponse>{make_header(host_), {}};
}

net::Awaitable<Answer<api::DefragmentResponse>> MaintenanceService::defragment(api::DefragmentRequest /*request*/,
                                                                               CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Defragment"))) {
    co_return std::move(*refused);
  }
  if (!co_await host_.replica()->defragment()) {
    co_return api::Status{api::GrpcCode::resource_exhausted,
                          "etcdserver: the volume is too full to defragment; free 64 MiB on it, or enlarge it"};
  }
  co_return Reply<api::DefragmentResponse>{make_header(host_), {}};
}

net::Awaitable<Answer<api::DowngradeResponse>> MaintenanceService::downgrade(api::DowngradeRequest request,
                                                                             CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Downgrade"))) {
    co_return std::move(*refused);
  }
  if (request.action == api::DowngradeAction::cancel) {
    const std::string_view version = api::emulated_cluster_version;
    co_return Reply<api::DowngradeResponse>{make_header(host_), {std::string(version.substr(0, version.rfind('.')))}};
  }
  if (!is_version(request.version)) co_return api::to_status(api::Error::wrong_downgrade_target_format);
  co_return api::to_status(api::Error::invalid_downgrade_target);
}

}  // namespace whitewater::service
