// The messages of Lock and Election.
#include <utility>

#include "api/proto/election.pb.h"
#include "api/proto/lock.pb.h"
#include "gateway/grpc_messages.hpp"
#include "gateway/message_parts.hpp"

namespace whitewater::gateway {
namespace {

template <class Message>
void append_header(const api::ResponseHeader& header, std::string& out) {
  Message message;
  set_header(header, header.revision, *message.mutable_header());
  message.AppendToString(&out);
}

api::LeaderKey take_leader(v3electionpb::LeaderKey& from) {
  return {std::move(*from.mutable_name()), std::move(*from.mutable_key()), from.rev(), from.lease()};
}

}  // namespace

bool decode_message(std::string_view bytes, api::LockRequest& request) {
  v3lockpb::LockRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {std::move(*message.mutable_name()), message.lease()};
  return true;
}

bool decode_message(std::string_view bytes, api::UnlockRequest& request) {
  v3lockpb::UnlockRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {std::move(*message.mutable_key())};
  return true;
}

bool decode_message(std::string_view bytes, api::CampaignRequest& request) {
  v3electionpb::CampaignRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {std::move(*message.mutable_name()), message.lease(), std::move(*message.mutable_value())};
  return true;
}

bool decode_message(std::string_view bytes, api::ProclaimRequest& request) {
  v3electionpb::ProclaimRequest message;
  if (!parse_message(bytes, message)) return false;
  if (message.has_leader()) request.leader = take_leader(*message.mutable_leader());
  request.value = std::move(*message.mutable_value());
  return true;
}

bool decode_message(std::string_view bytes, api::LeaderRequest& request) {
  v3electionpb::LeaderRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {std::move(*message.mutable_name())};
  return true;
}

bool decode_message(std::string_view bytes, api::ResignRequest& request) {
  v3electionpb::ResignRequest message;
  if (!parse_message(bytes, message)) return false;
  if (message.has_leader()) request.leader = take_leader(*message.mutable_leader());
  return true;
}

void append_message(const api::ResponseHeader& header, const api::LockResponse& response, std::string& out) {
  v3lockpb::LockResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_key(response.key);
  message.AppendToString(&out);
}

void append_message(const api::ResponseHeader& header, const api::UnlockResponse& /*response*/, std::string& out) {
  append_header<v3lockpb::UnlockResponse>(header, out);
}

void append_message(const api::ResponseHeader& header, const api::CampaignResponse& response, std::string& out) {
  v3electionpb::CampaignResponse message;
  set_header(header, header.revision, *message.mutable_header());
  v3electionpb::LeaderKey& leader = *message.mutable_leader();
  leader.set_name(response.leader.name);
  leader.set_key(response.leader.key);
  leader.set_rev(response.leader.revision);
  leader.set_lease(response.leader.lease);
  message.AppendToString(&out);
}

void append_message(const api::ResponseHeader& header, const api::ProclaimResponse& /*response*/, std::string& out) {
  append_header<v3electionpb::ProclaimResponse>(header, out);
}

void append_message(const api::ResponseHeader& header, const api::LeaderResponse& response, std::string& out) {
  v3electionpb::LeaderResponse message;
  set_header(header, header.revision, *message.mutable_header());
  put_pair(response.kv, *message.mutable_kv());
  message.AppendToString(&out);
}

void append_message(const api::ResponseHeader& header, const api::ResignResponse& /*response*/, std::string& out) {
  append_header<v3electionpb::ResignResponse>(header, out);
}

}  // namespace whitewater::gateway
