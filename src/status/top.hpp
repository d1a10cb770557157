// Top: who uses the cluster, as `whitewater top` and the cluster page show it: GET /whitewater/top. It holds no value.
// Filled by the server; pure, any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/prefix_use.hpp"
#include "status/busy_clients.hpp"
#include "status/slow_requests.hpp"

namespace whitewater::status {

// What only one member knows.
struct MemberUsage {
  std::vector<ClientLoad> clients;
  std::vector<kv::KeyLoad> loads;
};

struct TopClient : ClientLoad {
  std::vector<std::string> members{};  // that it calls
};

struct Top {
  struct Prefix {
    std::string prefix;  // as text (base::key_text)
    kv::KeyUsage alive;
    std::uint64_t stored_bytes;
    // Rates for a minute. Nothing: not known.
    std::optional<std::int64_t> new_keys, new_bytes, writes;
    kv::CallLoad calls;
    std::uint64_t score;  // by which its list is ordered; 0 from an earlier version
  };
  struct Keys {
    std::int64_t window_ms;  // over which growth and writes were counted; zero: they are not known
    Prefix total;
    std::vector<Prefix> largest, growing, busiest;
    std::vector<kv::QuotaUse> quotas;
  };
  struct Missing {
    std::string member;
    std::string reason;
  };

  std::string member;  // that answers
  std::vector<TopClient> clients;
  std::vector<Missing> missing;  // members whose clients and calls are not counted
  std::optional<Keys> keys;      // nothing: the caller may not see their names, or this member does not know them
  std::string obstacle;          // why it does not; empty: it does
  std::vector<SlowRequest> slow_requests{};  // of all members, the newest first
};

// Adds up the clients of all members, and keeps the busiest; see busiest_of().
[[nodiscard]] std::vector<TopClient> merge_clients(const std::vector<std::pair<std::string, MemberUsage>>& members,
                                                   std::size_t count);

// Of a survey below `prefix`.
[[nodiscard]] Top::Keys top_keys(const std::string& prefix, const kv::PrefixRankings& rankings, base::Duration window,
                                 std::vector<kv::QuotaUse> quotas);

[[nodiscard]] std::string encode_top(const Top& top);
[[nodiscard]] std::optional<Top> parse_top(std::string_view json);

}  // namespace whitewater::status
