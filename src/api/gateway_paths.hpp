// The paths of etcd's gateway and the RPC behind each (etcd's v3 API). Pure table.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace whitewater::api {

enum class Rpc : std::uint8_t {
  range,
  put,
  delete_range,
  txn,
  compact,
  member_list,
  member_add,
  member_remove,
  member_update,
  member_promote,
  status,
  alarm,
  hash,
  hash_kv,
  move_leader,
  defragment,
  snapshot,
  downgrade,
  watch,
  lease_grant,
  lease_revoke,
  lease_keep_alive,
  lease_time_to_live,
  lease_leases,
  lock,
  unlock,
  campaign,
  proclaim,
  leader,
  observe,
  resign,
  auth,  // every method of that service
};

struct GatewayPath {
  constexpr GatewayPath(std::string_view http_path, std::string_view grpc_name, Rpc served)
      : path(http_path),
        name(grpc_name),
        service(name.substr(1, name.rfind('/') - 1)),
        method(name.substr(name.rfind('/') + 1)),
        rpc(served) {}

  std::string_view path;     // "/v3/kv/range"
  std::string_view name;     // "/etcdserverpb.KV/Range", as gRPC, metrics and log lines call it
  std::string_view service;  // "etcdserverpb.KV"
  std::string_view method;   // "Range"
  Rpc rpc;
};
[[nodiscard]] std::span<const GatewayPath> gateway_paths();
[[nodiscard]] const GatewayPath* find_gateway_path(std::string_view path);

}  // namespace whitewater::api
