// A call of etcd's gateway as the tests write it: method, path and body together, and whichever request they become.
#pragma once

#include <string_view>
#include <variant>

#include "api/json_gateway.hpp"

namespace whitewater::api {

using Call = std::variant<kv::RangeRequest, kv::PutRequest, kv::DeleteRangeRequest, kv::TxnRequest,
                          kv::CompactionRequest, MemberListRequest, MemberAddRequest, MemberRemoveRequest,
                          MemberPromoteRequest, StatusRequest, AlarmRequest, HashKvRequest, MoveLeaderRequest,
                          DefragmentRequest, LeaseGrantRequest, LeaseRevokeRequest, LeaseTimeToLiveRequest,
                          LeaseLeasesRequest, MemberUpdateRequest, HashRequest, DowngradeRequest, LockRequest,
                          UnlockRequest, CampaignRequest, ProclaimRequest, LeaderRequest, ResignRequest, AuthRequest>;
using CallOrAnswer = std::variant<Call, HttpAnswer>;

template <class Request>
CallOrAnswer decode_call(std::string_view body) {
  auto decoded = decode_body<Request>(body);
  if (auto* answer = std::get_if<HttpAnswer>(&decoded)) return std::move(*answer);
  return CallOrAnswer(std::in_place_type<Call>, std::get<Request>(std::move(decoded)));
}

inline CallOrAnswer parse_call(std::string_view method, std::string_view target, std::string_view body) {
  auto found = find_method(method, target);
  if (auto* answer = std::get_if<HttpAnswer>(&found)) return std::move(*answer);
  switch (std::get<const GatewayPath*>(found)->rpc) {
    case Rpc::range:
      return decode_call<kv::RangeRequest>(body);
    case Rpc::put:
      return decode_call<kv::PutRequest>(body);
    case Rpc::delete_range:
      return decode_call<kv::DeleteRangeRequest>(body);
    case Rpc::txn:
      return decode_call<kv::TxnRequest>(body);
    case Rpc::compact:
      return decode_call<kv::CompactionRequest>(body);
    case Rpc::member_list:
      return decode_call<MemberListRequest>(body);
    case Rpc::member_add:
      return decode_call<MemberAddRequest>(body);
    case Rpc::member_remove:
      return decode_call<MemberRemoveRequest>(body);
    case Rpc::member_promote:
      return decode_call<MemberPromoteRequest>(body);
    case Rpc::status:
      return decode_call<StatusRequest>(body);
    case Rpc::alarm:
      return decode_call<AlarmRequest>(body);
    case Rpc::hash_kv:
      return decode_call<HashKvRequest>(body);
    case Rpc::move_leader:
      return decode_call<MoveLeaderRequest>(body);
    case Rpc::defragment:
      return decode_call<DefragmentRequest>(body);
    case Rpc::lease_grant:
      return decode_call<LeaseGrantRequest>(body);
    case Rpc::lease_revoke:
      return decode_call<LeaseRevokeRequest>(body);
    case Rpc::lease_time_to_live:
      return decode_call<LeaseTimeToLiveRequest>(body);
    case Rpc::lease_leases:
      return decode_call<LeaseLeasesRequest>(body);
    case Rpc::member_update:
      return decode_call<MemberUpdateRequest>(body);
    case Rpc::hash:
      return decode_call<HashRequest>(body);
    case Rpc::downgrade:
      return decode_call<DowngradeRequest>(body);
    case Rpc::lock:
      return decode_call<LockRequest>(body);
    case Rpc::unlock:
      return decode_call<UnlockRequest>(body);
    case Rpc::campaign:
      return decode_call<CampaignRequest>(body);
    case Rpc::proclaim:
      return decode_call<ProclaimRequest>(body);
    case Rpc::leader:
      return decode_call<LeaderRequest>(body);
    case Rpc::resign:
      return decode_call<ResignRequest>(body);
    case Rpc::auth:
      return decode_call<AuthRequest>(body);
    case Rpc::lease_keep_alive:  // a stream
    case Rpc::observe:
    case Rpc::watch:
    case Rpc::snapshot:
      break;
  }
  return HttpAnswer{};
}

}  // namespace whitewater::api
