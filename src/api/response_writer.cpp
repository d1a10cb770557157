// The responses of json_gateway.hpp in etcd's JSON: fields in the order of the messages, zero values left out.
#include <span>

#include "api/json/writer.hpp"
#include "api/json_gateway.hpp"
#include "api/response_header_json.hpp"
#include "base/assert.hpp"

namespace whitewater::api {
namespace {

// Room for names, quotes and numbers around one key-value pair, and around a whole response.
constexpr std::size_t pair_overhead_bytes = 160;
constexpr std::size_t response_overhead_bytes = 192;

std::size_t estimate_bytes(const kv::KeyValue& pair) {
  return pair_overhead_bytes + base64_size_bytes(pair.key.size()) + base64_size_bytes(pair.value.size());
}

std::size_t estimate_bytes(const std::vector<kv::KeyValue>& pairs) {
  std::size_t size = 0;
  for (const kv::KeyValue& pair : pairs) size += estimate_bytes(pair);
  return size;
}

void write_pair(JsonWriter& json, const kv::KeyValue& pair) {
  json.begin_object();
  json.bytes_field("key", pair.key);
  json.int64_field("create_revision", pair.create_revision);
  json.int64_field("mod_revision", pair.mod_revision);
  json.int64_field("version", pair.version);
  json.bytes_field("value", pair.value);
  json.int64_field("lease", pair.lease);
  json.end_object();
}

// With an outline, the items of lists are left to that.
class ListWriter : public JsonWriter {
 public:
  explicit ListWriter(std::string& out, Outline* outline = nullptr) : JsonWriter(out), text_(out), outline_(outline) {}

  template <class Item>
  void items(std::span<const Item> list, void (*write)(JsonWriter&, const Item&)) {
    if (outline_ == nullptr) {
      for (const Item& item : list) write(*this, item);
      return;
    }
    outline_->add_text(std::exchange(text_, {}));
    outline_->add_list(list.size(), [list, write](std::size_t item, std::string& out) {
      if (item > 0) out += ',';
      JsonWriter json(out);
      write(json, list[item]);
    });
  }

 private:
  std::string& text_;
  Outline* outline_;
};

void write_pairs(ListWriter& json, std::string_view name, const std::vector<kv::KeyValue>& pairs) {
  if (pairs.empty()) return;
  json.key(name).begin_array();
  json.items(std::span(pairs), write_pair);
  json.end_array();
}

void write_fields(ListWriter& json, const kv::RangeResponse& response) {
  write_pairs(json, "kvs", response.kvs);
  json.bool_field("more", response.more);
  json.int64_field("count", response.count);
}

void write_fields(ListWriter& json, const kv::PutResponse& response) {
  if (!response.prev_kv) return;
  json.key("prev_kv");
  json.items(std::span(&*response.prev_kv, 1), write_pair);
}

void write_fields(ListWriter& json, const kv::DeleteRangeResponse& response) {
  json.int64_field("deleted", response.deleted);
  write_pairs(json, "prev_kvs", response.prev_kvs);
}

void write_fields(ListWriter&, const kv::CompactionResponse&) {}

void write_fields(ListWriter& json, const kv::TxnResponse& response);

// A response within a transaction: its header holds the revision alone, and is there even when that is 0.
template <class Response>
void write_nested(ListWriter& json, std::string_view name, const Response& response) {
  json.key(name).begin_object();
  write_header(json, ResponseHeader{.revision = response.header_revision});
  write_fields(json, response);
  json.end_object();
}

struct NestedWriter {
  ListWriter& json;
  void operator()(const kv::RangeResponse& response) const { write_nested(json, "response_range", response); }
  void operator()(const kv::PutResponse& response) const { write_nested(json, "response_put", response); }
  void operator()(const kv::DeleteRangeResponse& response) const {
    write_nested(json, "response_delete_range", response);
  }
  void operator()(const kv::TxnResponse& response) const { write_nested(json, "response_txn", response); }
};

void write_fields(ListWriter& json, const kv::TxnResponse& response) {
  json.bool_field("succeeded", response.succeeded);
  if (response.responses.empty()) return;
  json.key("responses").begin_array();
  for (const kv::ResponseOp& operation : response.responses) {
    json.begin_object();
    std::visit(NestedWriter{json}, operation.op);
    json.end_object();
  }
  json.end_array();
}

void write_lease(JsonWriter& json, LeaseId id, std::int64_t ttl_seconds) {
  json.int64_field("ID", id);
  json.int64_field("TTL", ttl_seconds);
}

void write_key(JsonWriter& json, const std::string& key) {
  std::string text;
  append_base64(text, key);
  json.string(text);
}

void write_fields(ListWriter& json, const LeaseTimeToLiveResponse& response) {
  write_lease(json, response.id, response.ttl_seconds);
  json.int64_field("grantedTTL", response.granted_ttl_seconds);
  if (response.keys.empty()) return;
  json.key("keys").begin_array();
  json.items(std::span(response.keys), write_key);
  json.end_array();
}

std::string encode_pair(const kv::KeyValue& pair) {
  std::string out;
  out.reserve(estimate_bytes(pair));
  JsonWriter json(out);
  write_pair(json, pair);
  return out;
}

// Also closes the event before it.
void begin_event(const WatchResponse& response, std::size_t event, std::string& out) {
  if (event > 0 || response.is_continuation) out += "},";
  out += response.events[event]->is_delete ? R"({"type":"DELETE","kv":)" : R"({"kv":)";
}

constexpr WatchEncoder::Syntax json_syntax{HeldEvent::Codec::json, encode_pair, begin_event, R"(,"prev_kv":)"};

// With an outline, returns what stands behind the last list.
template <class Response>
std::string encode(ResponseHeader header, const Response& response, std::size_t content_bytes,
                   Outline* outline = nullptr) {
  if constexpr (requires { response.header_revision; }) header.revision = response.header_revision;
  std::string out;
  out.reserve(response_overhead_bytes + content_bytes);
  ListWriter json(out, outline);
  json.begin_object();
  write_header(json, header);
  write_fields(json, response);
  json.end_object();
  return out;
}

template <class Response>
Outline outline_of(const ResponseHeader& header, const Response& response) {
  Outline outline;
  outline.add_text(encode(header, response, 0, &outline));
  return outline;
}

std::string encode_empty(const ResponseHeader& header) {
  return encode_short(header, [](JsonWriter&) {});
}

}  // namespace

void write_header(JsonWriter& json, const ResponseHeader& header) {
  json.key("header").begin_object();
  json.uint64_field("cluster_id", header.cluster_id);
  json.uint64_field("member_id", header.member_id);
  json.int64_field("revision", header.revision);
  json.uint64_field("raft_term", header.raft_term);
  json.end_object();
}

std::string encode_response(const ResponseHeader& header, const kv::RangeResponse& response) {
  RangeEncoder encoder(header, response);
  for (const kv::KeyValue& pair : response.kvs) encoder.add(pair);
  encoder.end(response);
  return encoder.take();
}
std::string encode_response(const ResponseHeader& header, const kv::PutResponse& response) {
  return encode(header, response, response.prev_kv ? estimate_bytes(*response.prev_kv) : 0);
}
std::string encode_response(const ResponseHeader& header, const kv::DeleteRangeResponse& response) {
  return encode(header, response, estimate_bytes(response.prev_kvs));
}
std::string encode_response(const ResponseHeader& header, const kv::TxnResponse& response) {
  return encode(header, response, 0);
}
std::string encode_response(const ResponseHeader& header, const kv::CompactionResponse& response) {
  return encode(header, response, 0);
}

std::string encode_response(const ResponseHeader& header, const MemberListResponse& response) {
  return encode_member_list(header, response.members);
}
std::string encode_response(const ResponseHeader& header, const MemberAddResponse& response) {
  return encode_member_added(header, response.member, response.members);
}
std::string encode_response(const ResponseHeader& header, const StatusResponse& response) {
  return encode_status(header, response);
}
std::string encode_response(const ResponseHeader& header, const AlarmResponse& response) {
  return encode_alarms(header, response);
}
std::string encode_response(const ResponseHeader& header, const HashResponse& response) {
  return encode_hash(header, {.hash = response.hash});
}
std::string encode_response(const ResponseHeader& header, const HashKvResponse& response) {
  return encode_hash(header, response);
}
std::string encode_response(const ResponseHeader& header, const DowngradeResponse& response) {
  return encode_short(header, [&](JsonWriter& json) { json.string_field("version", response.version); });
}
std::string encode_response(const ResponseHeader& header, const SnapshotResponse& response) {
  std::string out;
  JsonWriter json(out);
  json.begin_object();
  ResponseHeader own = header;
  own.revision = response.revision;
  if (response.revision != 0) write_header(json, own);
  json.uint64_field("remaining_bytes", response.remaining_bytes);
  json.bytes_field("blob", response.blob);
  json.string_field("version", response.version);
  json.end_object();
  return out;
}
// etcd leaves these two empty.
std::string encode_response(const ResponseHeader&, const MoveLeaderResponse&) { return "{}"; }
std::string encode_response(const ResponseHeader&, const DefragmentResponse&) { return "{}"; }

std::string encode_response(const ResponseHeader& header, const WatchResponse& response) {
  WatchEncoder encoder = json_watch_encoder(header, response, {}, {});
  std::string out;
  for (std::string_view bytes = encoder.next(); !bytes.empty(); bytes = encoder.next()) out += bytes;
  return out;
}

std::string encode_response(const ResponseHeader& header, const LeaseGrantResponse& response) {
  return encode_short(header, [&](JsonWriter& json) { write_lease(json, response.id, response.ttl_seconds); });
}
std::string encode_response(const ResponseHeader& header, const LeaseRevokeResponse& /*response*/) {
  return encode_empty(header);
}
std::string encode_response(const ResponseHeader& header, const LeaseKeepAliveResponse& response) {
  return encode_short(header, [&](JsonWriter& json) { write_lease(json, response.id, response.ttl_seconds); });
}
std::string encode_response(const ResponseHeader& header, const LeaseTimeToLiveResponse& response) {
  return encode(header, response, 0);
}
std::string encode_response(const ResponseHeader& header, const LeaseLeasesResponse& response) {
  return encode_short(header, [&](JsonWriter& json) {
    if (response.leases.empty()) return;
    json.key("leases").begin_array();
    for (const LeaseId id : response.leases) {
      json.begin_object();
      json.int64_field("ID", id);
      json.end_object();
    }
    json.end_array();
  });
}

std::string encode_response(const ResponseHeader& header, const LockResponse& response) {
  return encode_short(header, [&](JsonWriter& json) { json.bytes_field("key", response.key); });
}
std::string encode_response(const ResponseHeader& header, const UnlockResponse& /*response*/) {
  return encode_empty(header);
}
std::string encode_response(const ResponseHeader& header, const CampaignResponse& response) {
  return encode_short(header, [&](JsonWriter& json) {
    json.key("leader").begin_object();
    json.bytes_field("name", response.leader.name);
    json.bytes_field("key", response.leader.key);
    json.int64_field("rev", response.leader.revision);
    json.int64_field("lease", response.leader.lease);
    json.end_object();
  });
}
std::string encode_response(const ResponseHeader& header, const ProclaimResponse& /*response*/) {
  return encode_empty(header);
}
std::string encode_response(const ResponseHeader& header, const LeaderResponse& response) {
  return encode_short(header, [&](JsonWriter& json) {
    json.key("kv");
    write_pair(json, response.kv);
  });
}
std::string encode_response(const ResponseHeader& header, const ResignResponse& /*response*/) {
  return encode_empty(header);
}

RangeEncoder::RangeEncoder(const ResponseHeader& header, const kv::RangeResponse& response) {
  out_.reserve(response_overhead_bytes + estimate_bytes(response.kvs));
  ResponseHeader with_revision = header;
  with_revision.revision = response.header_revision;
  json_.begin_object();
  write_header(json_, with_revision);
}

void RangeEncoder::add(const kv::KeyValue& pair) {
  if (!std::exchange(has_pairs_, true)) json_.key("kvs").begin_array();
  write_pair(json_, pair);
}

void RangeEncoder::end(const kv::RangeResponse& response) {
  if (has_pairs_) json_.end_array();
  json_.bool_field("more", response.more);
  json_.int64_field("count", response.count);
  json_.end_object();
}

Outline json_outline(const ResponseHeader& header, const kv::DeleteRangeResponse& response) {
  return outline_of(header, response);
}
Outline json_outline(const ResponseHeader& header, const kv::TxnResponse& response) {
  return outline_of(header, response);
}
Outline json_outline(const ResponseHeader& header, const LeaseTimeToLiveResponse& response) {
  return outline_of(header, response);
}

WatchEncoder json_watch_encoder(const ResponseHeader& header, const WatchResponse& response, std::string_view before,
                                std::string_view after) {
  std::string head;
  if (!response.is_continuation) {
    head = before;
    JsonWriter json(head);
    json.begin_object();
    write_header(json, header);
    json.int64_field("watch_id", response.watch_id);
    json.bool_field("created", response.is_created);
    json.bool_field("canceled", response.is_canceled);
    json.int64_field("compact_revision", response.compact_revision);
    json.string_field("cancel_reason", response.cancel_reason);
    json.bool_field("fragment", response.is_fragment);
    if (!response.events.empty()) json.key("events").begin_array();
  }
  std::string tail;
  if (response.later_bytes == 0) tail.append(response.events.empty() ? "}" : "}]}").append(after);
  return {json_syntax, response, std::move(head), std::move(tail)};
}

HttpAnswer to_answer(std::string body) {
  HttpAnswer answer;
  answer.content_type = content_type_json;
  answer.is_rpc = true;
  answer.body = std::move(body);
  return answer;
}

}  // namespace whitewater::api
