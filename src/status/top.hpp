// Top: who uses the cluster, as `whitewater top` and the cluster page show it: GET /whitewater/top. It holds no value.
// Filled by the server; pure, any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/prefix_use.hpp"
#include "status/busy_clients.hpp"

namespace whitewater::status {

// What only one member knows.
struct MemberUsage {
  std::vector<ClientLoad> clients;
  std::vector<kv::KeyReads> reads;
};

struct TopClient : ClientLoad {
  std::vector<std::string> members{};  // that it calls
};

struct Top {
  struct Keys {
    std::string prefix;  // below which they were surveyed
    kv::PrefixRankings rankings;
    base::Duration window{0};  // over which growth and writes were counted; zero: they are not known
    std::vector<kv::QuotaUse> quotas;
  };
  struct Missing {
    std::string member;
    std::string reason;
  };

  std::string member;  // that answers
  std::vector<TopClient> clients;
  std::vector<Missing> missing;  // members whose clients and reads are not counted
  std::optional<Keys> keys;      // nothing: the caller may not see their names
};

// Adds up the clients of all members, and keeps the busiest; see busiest_of().
[[nodiscard]] std::vector<TopClient> merge_clients(const std::vector<std::pair<std::string, MemberUsage>>& members,
                                                   std::size_t count);

// Prefixes are text in it (base::key_text), and all rates are for a minute.
[[nodiscard]] std::string encode_top(const Top& top);

}  // namespace whitewater::status
