#include "api/gateway_paths.hpp"

#include <array>

namespace whitewater::api {
namespace {

// The most frequent first: the search is linear.
constexpr std::array<GatewayPath, 51> paths{{
    {"/v3/kv/put", "/etcdserverpb.KV/Put", Rpc::put},
    {"/v3/kv/range", "/etcdserverpb.KV/Range", Rpc::range},
    {"/v3/kv/txn", "/etcdserverpb.KV/Txn", Rpc::txn},
    {"/v3/kv/deleterange", "/etcdserverpb.KV/DeleteRange", Rpc::delete_range},
    {"/v3/kv/compaction", "/etcdserverpb.KV/Compact", Rpc::compact},
    {"/v3/watch", "/etcdserverpb.Watch/Watch", Rpc::watch},
    {"/v3/lease/grant", "/etcdserverpb.Lease/LeaseGrant", Rpc::lease_grant},
    {"/v3/lease/revoke", "/etcdserverpb.Lease/LeaseRevoke", Rpc::lease_revoke},
    {"/v3/lease/keepalive", "/etcdserverpb.Lease/LeaseKeepAlive", Rpc::lease_keep_alive},
    {"/v3/lease/timetolive", "/etcdserverpb.Lease/LeaseTimeToLive", Rpc::lease_time_to_live},
    {"/v3/lease/leases", "/etcdserverpb.Lease/LeaseLeases", Rpc::lease_leases},
    {"/v3/kv/lease/revoke", "/etcdserverpb.Lease/LeaseRevoke", Rpc::lease_revoke},
    {"/v3/kv/lease/timetolive", "/etcdserverpb.Lease/LeaseTimeToLive", Rpc::lease_time_to_live},
    {"/v3/kv/lease/leases", "/etcdserverpb.Lease/LeaseLeases", Rpc::lease_leases},
    {"/v3/cluster/member/add", "/etcdserverpb.Cluster/MemberAdd", Rpc::member_add},
    {"/v3/cluster/member/remove", "/etcdserverpb.Cluster/MemberRemove", Rpc::member_remove},
    {"/v3/cluster/member/update", "/etcdserverpb.Cluster/MemberUpdate", Rpc::member_update},
    {"/v3/cluster/member/list", "/etcdserverpb.Cluster/MemberList", Rpc::member_list},
    {"/v3/cluster/member/promote", "/etcdserverpb.Cluster/MemberPromote", Rpc::member_promote},
    {"/v3/maintenance/alarm", "/etcdserverpb.Maintenance/Alarm", Rpc::alarm},
    {"/v3/maintenance/status", "/etcdserverpb.Maintenance/Status", Rpc::status},
    {"/v3/maintenance/defragment", "/etcdserverpb.Maintenance/Defragment", Rpc::defragment},
    {"/v3/maintenance/hash", "/etcdserverpb.Maintenance/Hash", Rpc::hash},
    {"/v3/maintenance/hashkv", "/etcdserverpb.Maintenance/HashKV", Rpc::hash_kv},
    {"/v3/maintenance/snapshot", "/etcdserverpb.Maintenance/Snapshot", Rpc::snapshot},
    {"/v3/maintenance/transfer-leadership", "/etcdserverpb.Maintenance/MoveLeader", Rpc::move_leader},
    {"/v3/maintenance/downgrade", "/etcdserverpb.Maintenance/Downgrade", Rpc::downgrade},
    {"/v3/auth/enable", "/etcdserverpb.Auth/AuthEnable", Rpc::auth},
    {"/v3/auth/disable", "/etcdserverpb.Auth/AuthDisable", Rpc::auth},
    {"/v3/auth/status", "/etcdserverpb.Auth/AuthStatus", Rpc::auth},
    {"/v3/auth/authenticate", "/etcdserverpb.Auth/Authenticate", Rpc::auth},
    {"/v3/auth/user/add", "/etcdserverpb.Auth/UserAdd", Rpc::auth},
    {"/v3/auth/user/get", "/etcdserverpb.Auth/UserGet", Rpc::auth},
    {"/v3/auth/user/list", "/etcdserverpb.Auth/UserList", Rpc::auth},
    {"/v3/auth/user/delete", "/etcdserverpb.Auth/UserDelete", Rpc::auth},
    {"/v3/auth/user/changepw", "/etcdserverpb.Auth/UserChangePassword", Rpc::auth},
    {"/v3/auth/user/grant", "/etcdserverpb.Auth/UserGrantRole", Rpc::auth},
    {"/v3/auth/user/revoke", "/etcdserverpb.Auth/UserRevokeRole", Rpc::auth},
    {"/v3/auth/role/add", "/etcdserverpb.Auth/RoleAdd", Rpc::auth},
    {"/v3/auth/role/get", "/etcdserverpb.Auth/RoleGet", Rpc::auth},
    {"/v3/auth/role/list", "/etcdserverpb.Auth/RoleList", Rpc::auth},
    {"/v3/auth/role/delete", "/etcdserverpb.Auth/RoleDelete", Rpc::auth},
    {"/v3/auth/role/grant", "/etcdserverpb.Auth/RoleGrantPermission", Rpc::auth},
    {"/v3/auth/role/revoke", "/etcdserverpb.Auth/RoleRevokePermission", Rpc::auth},
    {"/v3/lock/lock", "/v3lockpb.Lock/Lock", Rpc::lock},
    {"/v3/lock/unlock", "/v3lockpb.Lock/Unlock", Rpc::unlock},
    {"/v3/election/campaign", "/v3electionpb.Election/Campaign", Rpc::campaign},
    {"/v3/election/proclaim", "/v3electionpb.Election/Proclaim", Rpc::proclaim},
    {"/v3/election/leader", "/v3electionpb.Election/Leader", Rpc::leader},
    {"/v3/election/observe", "/v3electionpb.Election/Observe", Rpc::observe},
    {"/v3/election/resign", "/v3electionpb.Election/Resign", Rpc::resign},
}};

}  // namespace

std::span<const GatewayPath> gateway_paths() { return paths; }

const GatewayPath* find_gateway_path(std::string_view path) {
  for (const GatewayPath& row : paths) {
    if (row.path == path) return &row;
  }
  return nullptr;
}

}  // namespace whitewater::api
