#include "gateway/grpc_messages.hpp"

#include "gateway/message_parts.hpp"

namespace whitewater::gateway {
namespace {

namespace pb = ::etcdserverpb;

template <class Message>
void append(const Message& message, std::string& out) {
  message.AppendToString(&out);
}

// --- Requests of KV

void take(pb::RangeRequest& from, kv::RangeRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  to.limit = from.limit();
  to.revision = from.revision();
  to.sort_order = static_cast<kv::SortOrder>(from.sort_order());
  to.sort_target = static_cast<kv::SortTarget>(from.sort_target());
  to.serializable = from.serializable();
  to.keys_only = from.keys_only();
  to.count_only = from.count_only();
  to.min_mod_revision = from.min_mod_revision();
  to.max_mod_revision = from.max_mod_revision();
  to.min_create_revision = from.min_create_revision();
  to.max_create_revision = from.max_create_revision();
}

void take(pb::PutRequest& from, kv::PutRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.value = std::move(*from.mutable_value());
  to.lease = from.lease();
  to.prev_kv = from.prev_kv();
  to.ignore_value = from.ignore_value();
  to.ignore_lease = from.ignore_lease();
}

void take(pb::DeleteRangeRequest& from, kv::DeleteRangeRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  to.prev_kv = from.prev_kv();
}

// The value counts only if it belongs to the field that the target names; a compare without it compares with zero or the
// empty value.
void take(pb::Compare& from, kv::Compare& to) {
  to.result = static_cast<kv::CompareResult>(from.result());
  to.target = static_cast<kv::CompareTarget>(from.target());
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  switch (to.target) {
    case kv::CompareTarget::version:
      to.number = from.version();
      break;
    case kv::CompareTarget::create:
      to.number = from.create_revision();
      break;
    case kv::CompareTarget::mod:
      to.number = from.mod_revision();
      break;
    case kv::CompareTarget::value:
      to.value = from.value();
      break;
    case kv::CompareTarget::lease:
      to.number = from.lease();
      break;
  }
}

void take(pb::TxnRequest& from, kv::TxnRequest& to);

void take(pb::RequestOp& from, kv::RequestOp& to) {
  switch (from.request_case()) {
    case pb::RequestOp::kRequestRange:
      return take(*from.mutable_request_range(), to.op.emplace<kv::RangeRequest>());
    case pb::RequestOp::kRequestPut:
      return take(*from.mutable_request_put(), to.op.emplace<kv::PutRequest>());
    case pb::RequestOp::kRequestDeleteRange:
      return take(*from.mutable_request_delete_range(), to.op.emplace<kv::DeleteRangeRequest>());
    case pb::RequestOp::kRequestTxn:
      return take(*from.mutable_request_txn(), to.op.emplace<kv::TxnRequest>());
    case pb::RequestOp::REQUEST_NOT_SET:
      return;
  }
}

template <class From, class To>
void take_list(From& from, std::vector<To>& to) {
  to.resize(static_cast<std::size_t>(from.size()));
  for (std::size_t i = 0; i < to.size(); ++i) take(*from.Mutable(static_cast<int>(i)), to[i]);
}

void take(pb::TxnRequest& from, kv::TxnRequest& to) {
  take_list(*from.mutable_compare(), to.compare);
  take_list(*from.mutable_success(), to.success);
  take_list(*from.mutable_failure(), to.failure);
}

// --- Responses of KV

void put(kv::RangeResponse from, pb::RangeResponse& to) {
  to.mutable_kvs()->Reserve(static_cast<int>(from.kvs.size()));
  for (kv::KeyValue& pair : from.kvs) put_pair(std::move(pair), *to.add_kvs());
  to.set_more(from.more);
  to.set_count(from.count);
}

void put(kv::PutResponse from, pb::PutResponse& to) {
  if (from.prev_kv) put_pair(std::move(*from.prev_kv), *to.mutable_prev_kv());
}

void put(kv::DeleteRangeResponse from, pb::DeleteRangeResponse& to) {
  to.set_deleted(from.deleted);
  for (kv::KeyValue& pair : from.prev_kvs) put_pair(std::move(pair), *to.add_prev_kvs());
}

void put(kv::TxnResponse from, pb::TxnResponse& to);

// A response within a transaction: its header holds the revision alone.
template <class From, class To>
void put_nested(From from, To& to) {
  to.mutable_header()->set_revision(from.header_revision);
  put(std::move(from), to);
}

struct PutNested {
  pb::ResponseOp& to;
  void operator()(kv::RangeResponse& from) const { put_nested(std::move(from), *to.mutable_response_range()); }
  void operator()(kv::PutResponse& from) const { put_nested(std::move(from), *to.mutable_response_put()); }
  void operator()(kv::DeleteRangeResponse& from) const {
    put_nested(std::move(from), *to.mutable_response_delete_range());
  }
  void operator()(kv::TxnResponse& from) const { put_nested(std::move(from), *to.mutable_response_txn()); }
};

void put(kv::TxnResponse from, pb::TxnResponse& to) {
  to.set_succeeded(from.succeeded);
  for (kv::ResponseOp& operation : from.responses) std::visit(PutNested{*to.add_responses()}, operation.op);
}

template <class To, class From>
void append_kv(const api::ResponseHeader& header, From from, std::string& out) {
  To message;
  set_header(header, from.header_revision, *message.mutable_header());
  put(std::move(from), message);
  append(message, out);
}

// --- Members

void put(const api::Member& from, pb::Member& to) {
  to.set_id(from.id);
  to.set_name(from.name);
  for (const std::string& url : from.peer_urls) to.add_peerurls(url);
  for (const std::string& url : from.client_urls) to.add_clienturls(url);
  to.set_islearner(from.is_learner);
}

}  // namespace

void silence_protobuf() { google::protobuf::SetLogHandler(nullptr); }

bool decode_message(std::string_view bytes, kv::RangeRequest& request) {
  pb::RangeRequest message;
  if (!parse_message(bytes, message)) return false;
  take(message, request);
  return true;
}

bool decode_message(std::string_view bytes, kv::PutRequest& request) {
  pb::PutRequest message;
  if (!parse_message(bytes, message)) return false;
  take(message, request);
  return true;
}

bool decode_message(std::string_view bytes, kv::DeleteRangeRequest& request) {
  pb::DeleteRangeRequest message;
  if (!parse_message(bytes, message)) return false;
  take(message, request);
  return true;
}

bool decode_message(std::string_view bytes, kv::TxnRequest& request) {
  pb::TxnRequest message;
  if (!parse_message(bytes, message)) return false;
  take(message, request);
  return true;
}

bool decode_message(std::string_view bytes, kv::CompactionRequest& request) {
  pb::CompactionRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.revision(), message.physical()};
  return true;
}

bool decode_message(std::string_view bytes, api::WatchRequest& request) {
  pb::WatchRequest message;
  if (!parse_message(bytes, message)) return false;
  if (message.has_create_request()) {
    pb::WatchCreateRequest& from = *message.mutable_create_request();
    auto& to = request.emplace<api::WatchCreateRequest>();
    to.key = std::move(*from.mutable_key());
    to.range_end = std::move(*from.mutable_range_end());
    to.start_revision = from.start_revision();
    to.progress_notify = from.progress_notify();
    for (const int filter : from.filters()) {
      if (filter == pb::WatchCreateRequest::NOPUT) to.no_put = true;
      if (filter == pb::WatchCreateRequest::NODELETE) to.no_delete = true;
    }
    to.prev_kv = from.prev_kv();
    to.watch_id = from.watch_id();
    to.fragment = from.fragment();
  } else if (message.has_cancel_request()) {
    request = api::WatchCancelRequest{message.cancel_request().watch_id()};
  } else if (message.has_progress_request()) {
    request = api::WatchProgressRequest{};
  }
  return true;
}

bool decode_message(std::string_view bytes, api::LeaseGrantRequest& request) {
  pb::LeaseGrantRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.ttl(), message.id()};
  return true;
}

bool decode_message(std::string_view bytes, api::LeaseRevokeRequest& request) {
  pb::LeaseRevokeRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.id()};
  return true;
}

bool decode_message(std::string_view bytes, api::LeaseKeepAliveRequest& request) {
  pb::LeaseKeepAliveRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.id()};
  return true;
}

bool decode_message(std::string_view bytes, api::LeaseTimeToLiveRequest& request) {
  pb::LeaseTimeToLiveRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.id(), message.keys()};
  return true;
}

bool decode_message(std::string_view bytes, api::LeaseLeasesRequest& /*request*/) {
  pb::LeaseLeasesRequest message;
  return parse_message(bytes, message);
}

bool decode_message(std::string_view bytes, api::MemberListRequest& request) {
  pb::MemberListRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.linearizable()};
  return true;
}

bool decode_message(std::string_view bytes, api::MemberAddRequest& request) {
  pb::MemberAddRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {{message.peerurls().begin(), message.peerurls().end()}, message.islearner()};
  return true;
}

bool decode_message(std::string_view bytes, api::MemberRemoveRequest& request) {
  pb::MemberRemoveRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.id()};
  return true;
}

bool decode_message(std::string_view bytes, api::MemberUpdateRequest& request) {
  pb::MemberUpdateRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.id(), {message.peerurls().begin(), message.peerurls().end()}};
  return true;
}

bool decode_message(std::string_view bytes, api::MemberPromoteRequest& request) {
  pb::MemberPromoteRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.id()};
  return true;
}

bool decode_message(std::string_view bytes, api::StatusRequest& /*request*/) {
  pb::StatusRequest message;
  return parse_message(bytes, message);
}

bool decode_message(std::string_view bytes, api::AlarmRequest& request) {
  pb::AlarmRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {static_cast<api::AlarmAction>(message.action()), message.memberid(),
             static_cast<api::AlarmType>(message.alarm())};
  return true;
}

bool decode_message(std::string_view bytes, api::HashRequest& /*request*/) {
  pb::HashRequest message;
  return parse_message(bytes, message);
}

bool decode_message(std::string_view bytes, api::HashKvRequest& request) {
  pb::HashKVRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.revision()};
  return true;
}

bool decode_message(std::string_view bytes, api::MoveLeaderRequest& request) {
  pb::MoveLeaderRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {message.targetid()};
  return true;
}

bool decode_message(std::string_view bytes, api::DefragmentRequest& /*request*/) {
  pb::DefragmentRequest message;
  return parse_message(bytes, message);
}

bool decode_message(std::string_view bytes, api::SnapshotRequest& /*request*/) {
  pb::SnapshotRequest message;
  return parse_message(bytes, message);
}

bool decode_message(std::string_view bytes, api::DowngradeRequest& request) {
  pb::DowngradeRequest message;
  if (!parse_message(bytes, message)) return false;
  request = {static_cast<api::DowngradeAction>(message.action()), std::move(*message.mutable_version())};
  return true;
}

void append_message(const api::ResponseHeader& header, kv::PutResponse response, std::string& out) {
  append_kv<pb::PutResponse>(header, std::move(response), out);
}
void append_message(const api::ResponseHeader& header, kv::DeleteRangeResponse response, std::string& out) {
  append_kv<pb::DeleteRangeResponse>(header, std::move(response), out);
}
void append_message(const api::ResponseHeader& header, kv::TxnResponse response, std::string& out) {
  append_kv<pb::TxnResponse>(header, std::move(response), out);
}
void append_message(const api::ResponseHeader& header, kv::CompactionResponse response, std::string& out) {
  pb::CompactionResponse message;
  set_header(header, response.header_revision, *message.mutable_header());
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::LeaseGrantResponse& response, std::string& out) {
  pb::LeaseGrantResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_id(response.id);
  message.set_ttl(response.ttl_seconds);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::LeaseRevokeResponse& /*response*/, std::string& out) {
  pb::LeaseRevokeResponse message;
  set_header(header, header.revision, *message.mutable_header());
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::LeaseKeepAliveResponse& response, std::string& out) {
  pb::LeaseKeepAliveResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_id(response.id);
  message.set_ttl(response.ttl_seconds);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::LeaseTimeToLiveResponse& response, std::string& out) {
  pb::LeaseTimeToLiveResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_id(response.id);
  message.set_ttl(response.ttl_seconds);
  message.set_grantedttl(response.granted_ttl_seconds);
  for (const std::string& key : response.keys) message.add_keys(key);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::LeaseLeasesResponse& response, std::string& out) {
  pb::LeaseLeasesResponse message;
  set_header(header, header.revision, *message.mutable_header());
  for (const api::LeaseId id : response.leases) message.add_leases()->set_id(id);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::MemberListResponse& response, std::string& out) {
  pb::MemberListResponse message;
  set_header(header, 0, *message.mutable_header());
  for (const api::Member& member : response.members) put(member, *message.add_members());
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::MemberAddResponse& response, std::string& out) {
  pb::MemberAddResponse message;
  set_header(header, 0, *message.mutable_header());
  put(response.member, *message.mutable_member());
  for (const api::Member& member : response.members) put(member, *message.add_members());
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::StatusResponse& response, std::string& out) {
  pb::StatusResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_version(response.version);
  message.set_dbsize(response.db_size_bytes);
  message.set_leader(response.leader);
  message.set_raftindex(response.raft_index);
  message.set_raftterm(response.raft_term);
  message.set_raftappliedindex(response.raft_applied_index);
  for (const std::string& error : api::errors_of(response)) message.add_errors(error);
  message.set_dbsizeinuse(response.db_size_in_use_bytes);
  message.set_islearner(response.is_learner);
  message.set_storageversion(response.storage_version);
  message.set_dbsizequota(response.db_size_quota_bytes);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::AlarmResponse& response, std::string& out) {
  pb::AlarmResponse message;
  set_header(header, header.revision, *message.mutable_header());
  for (const api::AlarmMember& from : response.alarms) {
    pb::AlarmMember& to = *message.add_alarms();
    to.set_memberid(from.member_id);
    to.set_alarm(static_cast<pb::AlarmType>(from.alarm));
  }
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::HashResponse& response, std::string& out) {
  pb::HashResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_hash(response.hash);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::HashKvResponse& response, std::string& out) {
  pb::HashKVResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_hash(response.hash);
  message.set_compact_revision(response.compact_revision);
  message.set_hash_revision(response.hash_revision);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::DowngradeResponse& response, std::string& out) {
  pb::DowngradeResponse message;
  set_header(header, header.revision, *message.mutable_header());
  message.set_version(response.version);
  append(message, out);
}

void append_message(const api::ResponseHeader& header, const api::SnapshotResponse& response, std::string& out) {
  pb::SnapshotResponse message;
  if (response.revision != 0) set_header(header, response.revision, *message.mutable_header());
  message.set_remaining_bytes(response.remaining_bytes);
  message.set_blob(response.blob);
  message.set_version(std::string(response.version));
  append(message, out);
}

// etcd leaves these two empty.
void append_message(const api::ResponseHeader& /*header*/, const api::MoveLeaderResponse& /*response*/,
                    std::string& /*out*/) {}
void append_message(const api::ResponseHeader& /*header*/, const api::DefragmentResponse& /*response*/,
                    std::string& /*out*/) {}

}  // namespace whitewater::gateway
