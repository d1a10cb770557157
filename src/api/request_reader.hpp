// Reads etcd's request messages from JSON (etcd's v3 API): both spellings of a name, every accepted form
// of a value, duplicates and second members of a oneof refused. Pure, any thread. Unknown fields are skipped, their
// syntax is not.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "api/json_gateway.hpp"

namespace whitewater::api {

struct JsonError {
  std::string message;
};
// The request, or what is wrong with the text. An empty text is an empty message. Text behind the object is ignored.
template <class Request>
[[nodiscard]] std::variant<Request, JsonError> read_request(std::string_view json);

extern template std::variant<kv::RangeRequest, JsonError> read_request(std::string_view json);
extern template std::variant<kv::PutRequest, JsonError> read_request(std::string_view json);
extern template std::variant<kv::DeleteRangeRequest, JsonError> read_request(std::string_view json);
extern template std::variant<kv::TxnRequest, JsonError> read_request(std::string_view json);
extern template std::variant<kv::CompactionRequest, JsonError> read_request(std::string_view json);
extern template std::variant<MemberListRequest, JsonError> read_request(std::string_view json);
extern template std::variant<MemberAddRequest, JsonError> read_request(std::string_view json);
extern template std::variant<MemberRemoveRequest, JsonError> read_request(std::string_view json);
extern template std::variant<MemberPromoteRequest, JsonError> read_request(std::string_view json);
extern template std::variant<StatusRequest, JsonError> read_request(std::string_view json);
extern template std::variant<AlarmRequest, JsonError> read_request(std::string_view json);
extern template std::variant<MoveLeaderRequest, JsonError> read_request(std::string_view json);
extern template std::variant<HashKvRequest, JsonError> read_request(std::string_view json);
extern template std::variant<DefragmentRequest, JsonError> read_request(std::string_view json);
extern template std::variant<SnapshotRequest, JsonError> read_request(std::string_view json);
extern template std::variant<WatchRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LeaseGrantRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LeaseRevokeRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LeaseKeepAliveRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LeaseTimeToLiveRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LeaseLeasesRequest, JsonError> read_request(std::string_view json);
extern template std::variant<MemberUpdateRequest, JsonError> read_request(std::string_view json);
extern template std::variant<HashRequest, JsonError> read_request(std::string_view json);
extern template std::variant<DowngradeRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LockRequest, JsonError> read_request(std::string_view json);
extern template std::variant<UnlockRequest, JsonError> read_request(std::string_view json);
extern template std::variant<CampaignRequest, JsonError> read_request(std::string_view json);
extern template std::variant<ProclaimRequest, JsonError> read_request(std::string_view json);
extern template std::variant<LeaderRequest, JsonError> read_request(std::string_view json);
extern template std::variant<ResignRequest, JsonError> read_request(std::string_view json);
extern template std::variant<AuthRequest, JsonError> read_request(std::string_view json);

}  // namespace whitewater::api
