// MemberStats describes a member's load and resource usage. The member adds it to its row in the table of members, for
// the cluster's web page. Apart from the clients' addresses, it reveals nothing that /metrics does not. The server
// fills it in. The code does no I/O and may run on any thread.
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
  std::uint64_t memory_bytes = 0;  // The memory that the process may use, or 0 if it is unknown.
  // True if `memory_bytes` is a limit on the process, and false if it is all of the machine's memory.
  bool has_memory_limit = false;
  std::vector<MemoryShare> shares;
  std::int64_t revision = 0;  // The store's current revision, or 0 if this member has no cluster yet.
  std::uint64_t keys = 0;
  // The Unix time up to which the continuous backup is known to be restorable. It is 0 if the backup has not reported
  // to this member.
  std::int64_t backup_verified_unix_s = 0;
  std::uint64_t volume_bytes = 0;
  std::uint64_t volume_free_bytes = 0;
  std::uint64_t store_bytes = 0;  // The size of the store as it counts against the storage quota.
  std::uint64_t quota_bytes = 0;  // The storage quota, or 0 if none is set.
  std::uint64_t log_segments = 0;
  std::uint64_t log_segments_max = 0;
  // The expiry time of the certificate that clients see, or 0 if there is no certificate.
  std::int64_t certificate_expires_unix_s = 0;
  std::int64_t peer_certificate_expires_unix_s = 0;
  // The busiest clients, or nullopt if the requester is not allowed to see them.
  std::optional<std::vector<ClientLoad>> clients;
};

// Encodes the stats as one JSON object. Its key "samples" holds one list for each field of Sample, oldest first. Sample
// times are given as ages relative to `now`, so the reader's clock does not have to agree with the member's.
[[nodiscard]] std::string encode_stats(const MemberStats& stats, const std::deque<Sample>& samples, base::Instant now);

}  // namespace whitewater::status
