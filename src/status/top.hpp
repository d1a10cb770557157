// Top is the report of which clients and key prefixes put load on the cluster. GET /whitewater/top returns it, and
// `whitewater top` and the cluster's web page show it. It never contains a stored value. The server fills it in. The
// code does no I/O and may run on any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/prefix_use.hpp"
#include "status/busy_clients.hpp"
#include "status/slow_requests.hpp"

namespace whitewater::status {

// The load that one member has measured, by client and by key. Only that member knows it, so it has to be collected
// from each member.
struct MemberUsage {
  std::vector<ClientLoad> clients;
  std::vector<kv::KeyLoad> loads;
};

struct TopClient : ClientLoad {
  std::vector<std::string> members{};  // The names of the members to which the client sends requests.
};

struct Top {
  struct Prefix {
    std::string prefix;  // The key prefix as printable text (base::key_text).
    kv::KeyUsage alive;
    std::uint64_t stored_bytes;
    // The growth and the writes under the prefix, as rates per minute. Each is nullopt if it is unknown.
    std::optional<std::int64_t> new_keys, new_bytes, writes;
    kv::CallLoad calls;
    // The sort key of this prefix in the ranking `largest`, `growing` or `busiest`. It is 0 if the server runs an
    // earlier version, which does not send it.
    std::uint64_t score;
  };
  struct Keys {
    std::int64_t window_ms;  // The time over which growth and writes were counted, or 0 if they are unknown.
    Prefix total;
    std::vector<Prefix> largest, growing, busiest;
    std::vector<kv::QuotaUse> quotas;
  };
  struct Missing {
    std::string member;
    std::string reason;
  };

  std::string member;  // The name of the member that built this report.
  std::vector<TopClient> clients;
  // The members that did not report their load, so that their clients and requests are not counted.
  std::vector<Missing> missing;
  // The usage by key prefix. It is nullopt if the requester may not see key names, or if this member cannot read its
  // store.
  std::optional<Keys> keys;
  std::string obstacle;  // Why this member cannot report on the keys in its store, or empty if it can.
  std::vector<SlowRequest> slow_requests{};  // The slow requests of all members, newest first.
};

// Sums each client's load over all members, and returns the busiest clients as selected by busiest_of().
[[nodiscard]] std::vector<TopClient> merge_clients(const std::vector<std::pair<std::string, MemberUsage>>& members,
                                                   std::size_t count);

// Converts the `rankings` from a scan of the keys under `prefix` into the report's rows. Counts are turned into rates
// per minute over `window`.
[[nodiscard]] Top::Keys top_keys(const std::string& prefix, const kv::PrefixRankings& rankings, base::Duration window,
                                 std::vector<kv::QuotaUse> quotas);

[[nodiscard]] std::string encode_top(const Top& top);
[[nodiscard]] std::optional<Top> parse_top(std::string_view json);

}  // namespace whitewater::status
