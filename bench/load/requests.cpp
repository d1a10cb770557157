#include "load/requests.hpp"

#include <charconv>

#include "api/json/base64.hpp"

namespace whitewater::bench {
namespace {

using base::append_field;
using base::append_length;

// Of a field with so much content and a number below 16.
std::size_t field_bytes(std::size_t content_bytes) { return 1 + base::varint_bytes(content_bytes) + content_bytes; }

void append_json_key(std::string& out, std::string_view key) {
  out += R"({"key":")";
  api::append_base64(out, key);
}

std::int64_t revision_in_json(std::string_view body) {
  static constexpr std::string_view name = R"("revision":")";
  const std::size_t at = body.find(name);
  std::int64_t revision = 0;
  if (at != std::string_view::npos)
    std::from_chars(body.data() + at + name.size(), body.data() + body.size(), revision);
  return revision;
}

}  // namespace

std::string begin_of_prefix(const std::string& prefix) { return prefix.empty() ? std::string(1, '\0') : prefix; }

std::string end_of_prefix(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (prefix.empty()) return std::string(1, '\0');  // etcd's word for "no end"
  prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  return prefix;
}

void append_put(std::string& out, Protocol protocol, std::string_view key, std::string_view value) {
  if (protocol == Protocol::grpc) {
    append_field(out, 1, key);
    return append_field(out, 2, value);
  }
  append_json_key(out, key);
  out += R"(","value":")";
  api::append_base64(out, value);
  out += "\"}";
}

void append_get(std::string& out, Protocol protocol, std::string_view key, bool is_serializable) {
  if (protocol == Protocol::grpc) return append_range(out, {.key = key, .is_serializable = is_serializable});
  append_json_key(out, key);
  out += is_serializable ? R"(","serializable":true})" : "\"}";
}

void append_range(std::string& out, const RangeQuery& query) {
  append_field(out, 1, query.key);
  if (!query.end.empty()) append_field(out, 2, query.end);
  append_field(out, 3, static_cast<std::int64_t>(query.limit));
  append_field(out, 4, query.revision);
  append_field(out, 7, query.is_serializable ? 1 : 0);
  append_field(out, 8, query.is_keys_only ? 1 : 0);
}

void append_txn_put(std::string& out, std::string_view key, std::string_view value, std::int64_t lease) {
  const std::size_t lease_bytes = lease == 0 ? 0 : 1 + base::varint_bytes(static_cast<std::uint64_t>(lease));
  const std::size_t put_bytes = field_bytes(key.size()) + field_bytes(value.size()) + lease_bytes;
  append_length(out, 2, field_bytes(put_bytes));  // success
  append_length(out, 2, put_bytes);               // request_put
  append_put(out, Protocol::grpc, key, value);
  append_field(out, 3, lease);
}

void append_update(std::string& out, std::string_view key, std::int64_t mod_revision, std::string_view value,
                   std::int64_t lease) {
  constexpr std::int64_t target_mod = 2;
  constexpr std::size_t target_bytes = 2;
  const auto revision = static_cast<std::uint64_t>(mod_revision);
  const std::size_t key_bytes = field_bytes(key.size());
  append_length(out, 1, target_bytes + key_bytes + 1 + base::varint_bytes(revision));  // compare
  append_field(out, 2, target_mod);
  append_field(out, 3, key);
  base::append_tag(out, 6, base::WireType::varint);  // mod_revision is in a oneof, so a zero is written too
  base::append_varint(out, revision);
  append_txn_put(out, key, value, lease);
  append_length(out, 3, field_bytes(key_bytes));  // failure
  append_length(out, 1, key_bytes);               // request_range
  append_range(out, {.key = key});
}

void append_compaction(std::string& out, std::int64_t revision, bool is_physical) {
  append_field(out, 1, revision);
  append_field(out, 2, is_physical ? 1 : 0);
}

void append_grant(std::string& out, std::int64_t lease, std::int64_t ttl_seconds) {
  append_field(out, 1, ttl_seconds);
  append_field(out, 2, lease);
}

void append_renewal(std::string& out, std::int64_t lease) { append_field(out, 1, lease); }

void append_watch(std::string& out, const std::string& prefix, bool wants_previous) {
  std::string create;
  append_field(create, 1, begin_of_prefix(prefix));
  append_field(create, 2, end_of_prefix(prefix));
  append_field(create, 6, wants_previous ? 1 : 0);
  append_field(out, 1, create);
}

std::int64_t revision_in(Protocol protocol, std::string_view body) {
  if (protocol == Protocol::json) return revision_in_json(body);
  return integer_in(field_in(body, wire::header).bytes, wire::header_revision);
}

bool has_pair(Protocol protocol, std::string_view range_body) {
  if (protocol == Protocol::json) return range_body.find(R"("kvs":[{)") != std::string_view::npos;
  return !field_in(range_body, wire::range_pairs).bytes.empty();
}

}  // namespace whitewater::bench
