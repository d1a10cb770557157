// MemberStats: a member's load and resources, which it adds to its row for the cluster page. Except for the clients'
// addresses they tell nothing that /metrics does not. Filled by the server; pure, any thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "status/busy_clients.hpp"

namespace whitewater::status {

inline constexpr std::size_t listed_clients_max = 8;

struct MemoryShare {
  std::string_view name;
  std::uint64_t used_bytes = 0;
  std::uint64_t limit_bytes = 0;
};

struct MemberStats {
  std::uint64_t resident_bytes = 0;
  std::uint64_t memory_bytes = 0;  // that the process may use; 0: not known
  bool has_memory_limit = false;   // otherwise that is all memory of the machine
  std::vector<MemoryShare> shares;
  std::int64_t revision = 0;  // 0: this member has no cluster
  std::uint64_t keys = 0;
  std::int64_t backup_verified_unix_s = 0;  // as a continuous backup has last told this member; 0: never
  std::uint64_t volume_bytes = 0;
  std::uint64_t volume_free_bytes = 0;
  std::uint64_t store_bytes = 0;  // as the quota counts them
  std::uint64_t quota_bytes = 0;  // 0: none is set
  std::uint64_t log_segments = 0;
  std::uint64_t log_segments_max = 0;
  std::int64_t certificate_expires_unix_s = 0;  // 0: there is none
  std::int64_t peer_certificate_expires_unix_s = 0;
  std::optional<std::vector<ClientLoad>> clients;  // nothing: the caller may not see them
};

// One object. "samples" holds a list for each field, oldest first. Their times are ages, so no clocks need to agree.
[[nodiscard]] std::string encode_stats(const MemberStats& stats, const std::deque<Sample>& samples, base::Instant now);

}  // namespace whitewater::status
