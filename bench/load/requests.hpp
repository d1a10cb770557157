// The messages of etcd's API that loads send, and what they read in the answers. Protobuf is written and read field by
// field: generated classes would allocate for each request. Every append_ function writes a whole message. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/protobuf.hpp"
#include "load/options.hpp"

namespace whitewater::bench {

struct RangeQuery {
  std::string_view key{};
  std::string_view end{};  // empty: one key
  std::uint64_t limit = 0;
  std::int64_t revision = 0;  // 0: the newest
  bool is_keys_only = false;
  bool is_serializable = false;
};

// Where the keys that begin with `prefix` begin and end, as a range and a watch take it.
[[nodiscard]] std::string begin_of_prefix(const std::string& prefix);
[[nodiscard]] std::string end_of_prefix(std::string prefix);

void append_put(std::string& out, Protocol protocol, std::string_view key, std::string_view value);
void append_get(std::string& out, Protocol protocol, std::string_view key, bool is_serializable);
void append_range(std::string& out, const RangeQuery& query);
// A transaction of one put. Several of these in a row are one transaction of all their puts.
void append_txn_put(std::string& out, std::string_view key, std::string_view value, std::int64_t lease = 0);
// Kubernetes' update: put if the key was last changed at `mod_revision` (0: it does not exist), else get.
void append_update(std::string& out, std::string_view key, std::int64_t mod_revision, std::string_view value,
                   std::int64_t lease = 0);
void append_compaction(std::string& out, std::int64_t revision, bool is_physical);
void append_grant(std::string& out, std::int64_t lease, std::int64_t ttl_seconds);
void append_renewal(std::string& out, std::int64_t lease);
void append_watch(std::string& out, const std::string& prefix, bool wants_previous);

// The first field of that number. One that is missing is zero and empty, as in protobuf.
[[nodiscard]] inline base::WireField field_in(std::string_view message, std::uint32_t number) {
  while (const auto field = base::take_field(message)) {
    if (field->number == number) return *field;
  }
  return {};
}
[[nodiscard]] inline std::int64_t integer_in(std::string_view message, std::uint32_t number) {
  return static_cast<std::int64_t>(field_in(message, number).integer);
}

// The numbers of the fields that are read, from rpc.proto and kv.proto.
namespace wire {
inline constexpr std::uint32_t header = 1, header_revision = 3;
inline constexpr std::uint32_t pair_key = 1, pair_mod_revision = 3;
inline constexpr std::uint32_t range_pairs = 2, range_more = 3;
inline constexpr std::uint32_t txn_succeeded = 2, txn_responses = 3, response_range = 1;
inline constexpr std::uint32_t lease_id = 2, lease_ttl = 3;
inline constexpr std::uint32_t watch_created = 3, watch_canceled = 4, watch_cancel_reason = 6, watch_events = 11;
inline constexpr std::uint32_t event_pair = 2;
}  // namespace wire

// Of the header in the answer's body; 0 when there is none.
[[nodiscard]] std::int64_t revision_in(Protocol protocol, std::string_view body);
[[nodiscard]] bool has_pair(Protocol protocol, std::string_view range_body);

}  // namespace whitewater::bench
