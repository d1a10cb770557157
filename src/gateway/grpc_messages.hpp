// The messages of etcd's gRPC services, from protobuf to the services' types and back. Pure; any thread.
#pragma once

#include <string>
#include <string_view>

#include "api/admin.hpp"
#include "api/auth.hpp"
#include "api/lease.hpp"
#include "api/lock.hpp"
#include "api/response_header.hpp"
#include "api/watch.hpp"
#include "kv/types.hpp"

namespace whitewater::gateway {

// libprotobuf writes a line to stderr for each string that is no UTF-8, so any client could flood the log. The client
// is told instead. Call it once, before the first message.
void silence_protobuf();

// Of an encoded TxnRequest, before it is decoded: an operation of two bytes takes two hundred in memory.
[[nodiscard]] bool has_too_many_operations(std::string_view txn);

// False for bytes that are no such message. Unknown fields are ignored.
[[nodiscard]] bool decode_message(std::string_view bytes, kv::RangeRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, kv::PutRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, kv::DeleteRangeRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, kv::TxnRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, kv::CompactionRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::WatchRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LeaseGrantRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LeaseRevokeRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LeaseKeepAliveRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LeaseTimeToLiveRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LeaseLeasesRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::MemberListRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::MemberAddRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::MemberRemoveRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::MemberUpdateRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::MemberPromoteRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::StatusRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::AlarmRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::HashRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::HashKvRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::MoveLeaderRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::DefragmentRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::SnapshotRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::DowngradeRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LockRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::UnlockRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::CampaignRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::ProclaimRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::LeaderRequest& request);
[[nodiscard]] bool decode_message(std::string_view bytes, api::ResignRequest& request);

// Appends the response to `out`. One of KV carries its own revision; one of Cluster has none. Long ones are
// in long_messages.hpp.
void append_message(const api::ResponseHeader& header, kv::PutResponse response, std::string& out);
void append_message(const api::ResponseHeader& header, kv::DeleteRangeResponse response, std::string& out);
void append_message(const api::ResponseHeader& header, kv::TxnResponse response, std::string& out);
void append_message(const api::ResponseHeader& header, kv::CompactionResponse response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LeaseGrantResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LeaseRevokeResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LeaseKeepAliveResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LeaseTimeToLiveResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LeaseLeasesResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::MemberListResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::MemberAddResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::StatusResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::AlarmResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::HashResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::HashKvResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::MoveLeaderResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::DefragmentResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::SnapshotResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::DowngradeResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LockResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::UnlockResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::CampaignResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::ProclaimResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::LeaderResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::ResignResponse& response, std::string& out);

// The request's method is set already.
[[nodiscard]] bool decode_message(std::string_view bytes, api::AuthRequest& request);
void append_message(const api::ResponseHeader& header, const api::AuthResponse& response, std::string& out);

}  // namespace whitewater::gateway
