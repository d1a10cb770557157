#include "standby/source/requests.hpp"

#include "api/proto/rpc.pb.h"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

void fill(const kv::RangeRequest& from, pb::RangeRequest& to) {
  to.set_key(from.key);
  to.set_range_end(from.range_end);
  to.set_limit(from.limit);
  to.set_revision(from.revision);
  to.set_sort_order(static_cast<pb::RangeRequest::SortOrder>(from.sort_order));
  to.set_sort_target(static_cast<pb::RangeRequest::SortTarget>(from.sort_target));
  to.set_serializable(from.serializable);
  to.set_keys_only(from.keys_only);
  to.set_count_only(from.count_only);
  to.set_min_mod_revision(from.min_mod_revision);
  to.set_max_mod_revision(from.max_mod_revision);
  to.set_min_create_revision(from.min_create_revision);
  to.set_max_create_revision(from.max_create_revision);
}

void fill(const kv::PutRequest& from, pb::PutRequest& to) {
  to.set_key(from.key);
  to.set_value(from.value);
  to.set_lease(from.lease);
  to.set_prev_kv(from.prev_kv);
  to.set_ignore_value(from.ignore_value);
  to.set_ignore_lease(from.ignore_lease);
}

void fill(const kv::DeleteRangeRequest& from, pb::DeleteRangeRequest& to) {
  to.set_key(from.key);
  to.set_range_end(from.range_end);
  to.set_prev_kv(from.prev_kv);
}

void fill(const kv::Compare& from, pb::Compare& to) {
  to.set_result(static_cast<pb::Compare::CompareResult>(from.result));
  to.set_target(static_cast<pb::Compare::CompareTarget>(from.target));
  to.set_key(from.key);
  to.set_range_end(from.range_end);
  if (from.target == kv::CompareTarget::version) to.set_version(from.number);
  if (from.target == kv::CompareTarget::create) to.set_create_revision(from.number);
  if (from.target == kv::CompareTarget::mod) to.set_mod_revision(from.number);
  if (from.target == kv::CompareTarget::value) to.set_value(from.value);
  if (from.target == kv::CompareTarget::lease) to.set_lease(from.number);
}

void fill(const kv::TxnRequest& from, pb::TxnRequest& to);

void fill(const kv::RequestOp& from, pb::RequestOp& to) {
  if (const auto* range = std::get_if<kv::RangeRequest>(&from.op)) fill(*range, *to.mutable_request_range());
  if (const auto* put = std::get_if<kv::PutRequest>(&from.op)) fill(*put, *to.mutable_request_put());
  if (const auto* erase = std::get_if<kv::DeleteRangeRequest>(&from.op))
    fill(*erase, *to.mutable_request_delete_range());
  if (const auto* txn = std::get_if<kv::TxnRequest>(&from.op)) fill(*txn, *to.mutable_request_txn());
}

void fill(const kv::TxnRequest& from, pb::TxnRequest& to) {
  for (const kv::Compare& compare : from.compare) fill(compare, *to.add_compare());
  for (const kv::RequestOp& operation : from.success) fill(operation, *to.add_success());
  for (const kv::RequestOp& operation : from.failure) fill(operation, *to.add_failure());
}

// Builds the compaction request that a standby cluster forwards to the source cluster that it replicates. The
// `physical` flag is left out. The standby's member that received the request honors that flag itself, by waiting until
// the compacted revisions are removed from its own store.
void fill(const kv::CompactionRequest& from, pb::CompactionRequest& to) { to.set_revision(from.revision); }

void fill(const kv::GrantLease& from, pb::LeaseGrantRequest& to) {
  to.set_id(from.id);
  to.set_ttl(from.ttl_seconds);
}

void fill(const kv::RevokeLease& from, pb::LeaseRevokeRequest& to) { to.set_id(from.id); }

kv::KeyValue take(mvccpb::KeyValue& from) {
  return {std::move(*from.mutable_key()),
          from.create_revision(),
          from.mod_revision(),
          from.version(),
          std::move(*from.mutable_value()),
          from.lease()};
}

std::vector<kv::KeyValue> take(google::protobuf::RepeatedPtrField<mvccpb::KeyValue>& from) {
  std::vector<kv::KeyValue> pairs;
  for (mvccpb::KeyValue& pair : from) pairs.push_back(take(pair));
  return pairs;
}

kv::RangeResponse take(pb::RangeResponse& from) {
  return {from.header().revision(), take(*from.mutable_kvs()), from.more(), from.count()};
}

kv::PutResponse take(pb::PutResponse& from) {
  return {from.header().revision(), from.has_prev_kv() ? std::optional(take(*from.mutable_prev_kv())) : std::nullopt};
}

kv::DeleteRangeResponse take(pb::DeleteRangeResponse& from) {
  return {from.header().revision(), from.deleted(), take(*from.mutable_prev_kvs())};
}

kv::TxnResponse take(pb::TxnResponse& from) {
  kv::TxnResponse to{from.header().revision(), from.succeeded(), {}};
  for (pb::ResponseOp& one : *from.mutable_responses()) {
    kv::ResponseOp& response = to.responses.emplace_back();
    if (one.has_response_range()) response.op = take(*one.mutable_response_range());
    if (one.has_response_put()) response.op = take(*one.mutable_response_put());
    if (one.has_response_delete_range()) response.op = take(*one.mutable_response_delete_range());
    if (one.has_response_txn()) response.op = take(*one.mutable_response_txn());
  }
  return to;
}

kv::CompactionResponse take(pb::CompactionResponse& from) { return {from.header().revision()}; }
kv::LeaseResponse take(pb::LeaseGrantResponse& from) { return {from.header().revision(), {from.ttl()}}; }
kv::LeaseResponse take(pb::LeaseRevokeResponse& from) { return {from.header().revision(), {}}; }

template <class Request, class Response, class Own>
net::Awaitable<Answer<kv::CommandResponse>> call_source(Link* link, std::string_view method, const Own* own,
                                                        base::Instant deadline) {
  Request request;
  fill(*own, request);
  Response response;
  const auto asked = co_await link->ask(method, &request, &response, deadline);
  if (!asked) co_return asked.error();
  co_return kv::CommandResponse(take(response));
}

// Forwards lease renewals to the cluster that the standby replicates. Renewing twice does no harm, so every failure is
// reported as retryable.
net::Awaitable<Answer<kv::CommandResponse>> renew_at_source(const kv::RenewLeases* renew, base::Instant deadline,
                                                            Connection* connection) {
  std::vector<std::string> requests;
  for (const kv::LeaseId id : renew->ids) {
    pb::LeaseKeepAliveRequest request;
    request.set_id(id);
    requests.push_back(request.SerializeAsString());
  }
  const auto call = connection->open("/etcdserverpb.Lease/LeaseKeepAlive", requests, Connection::Call::Form::stream);
  // The responses are matched by lease id. A proxy responds in any order, and only once for a lease that is requested
  // twice.
  std::map<kv::LeaseId, std::int64_t> ttls;
  for (const std::size_t count = std::set(renew->ids.begin(), renew->ids.end()).size(); ttls.size() < count;) {
    pb::LeaseKeepAliveResponse response;
    const auto told = co_await connection->read(call.get(), &response, std::min(deadline, connection->soon()));
    if (!told) co_return Failure{Failure::Kind::unreachable, told.error().text, {}, false, told.error().wants_login};
    ttls[response.id()] = response.ttl();
  }
  call->close_send();
  for (const base::Instant end = std::min(deadline, connection->soon()); co_await call->next(end);) {
  }
  kv::LeaseResponse renewed;
  for (const kv::LeaseId id : renew->ids) renewed.ttl_seconds.push_back(ttls[id]);
  co_return kv::CommandResponse(std::move(renewed));
}

}  // namespace

net::Awaitable<Answer<kv::CommandResponse>> write_at_source(Link* link, const kv::Command* command,
                                                            base::Instant deadline) {
  if (const auto* put = std::get_if<kv::PutRequest>(command))
    return call_source<pb::PutRequest, pb::PutResponse>(link, "/etcdserverpb.KV/Put", put, deadline);
  if (const auto* txn = std::get_if<kv::TxnRequest>(command))
    return call_source<pb::TxnRequest, pb::TxnResponse>(link, "/etcdserverpb.KV/Txn", txn, deadline);
  if (const auto* erase = std::get_if<kv::DeleteRangeRequest>(command)) {
    return call_source<pb::DeleteRangeRequest, pb::DeleteRangeResponse>(link, "/etcdserverpb.KV/DeleteRange", erase,
                                                                        deadline);
  }
  if (const auto* compaction = std::get_if<kv::CompactionRequest>(command)) {
    return call_source<pb::CompactionRequest, pb::CompactionResponse>(link, "/etcdserverpb.KV/Compact", compaction,
                                                                      deadline);
  }
  if (const auto* grant = std::get_if<kv::GrantLease>(command)) {
    return call_source<pb::LeaseGrantRequest, pb::LeaseGrantResponse>(link, "/etcdserverpb.Lease/LeaseGrant", grant,
                                                                      deadline);
  }
  if (const auto* revoke = std::get_if<kv::RevokeLease>(command)) {
    return call_source<pb::LeaseRevokeRequest, pb::LeaseRevokeResponse>(link, "/etcdserverpb.Lease/LeaseRevoke", revoke,
                                                                        deadline);
  }
  return link->use(std::bind_front(renew_at_source, &std::get<kv::RenewLeases>(*command), deadline));
}

net::Awaitable<Answer<kv::RangeResponse>> read_at_source(Link* link, const kv::RangeRequest* request,
                                                         base::Instant deadline) {
  pb::RangeRequest range;
  fill(*request, range);
  pb::RangeResponse response;
  const auto read = co_await link->use([&](Connection* at) { return at->range(&range, &response, deadline); });
  if (!read) co_return read.error();
  co_return take(response);
}

std::vector<kv::Change> take_changes(pb::WatchResponse& response) {
  std::vector<kv::Change> changes;
  changes.reserve(static_cast<std::size_t>(response.events_size()));
  for (mvccpb::Event& event : *response.mutable_events()) {
    changes.push_back({event.type() == mvccpb::Event::DELETE, take(*event.mutable_kv())});
  }
  return changes;
}

}  // namespace whitewater::standby
