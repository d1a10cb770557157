// The table of members behind `whitewater members`, GET /whitewater/members: rows of JSON, written by the member that is
// asked, and read by other members and by the client commands. One list of the fields serves both. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/symptom.hpp"
#include "status/member_state.hpp"

namespace whitewater::status {

// Asks a member for its own row alone.
inline constexpr std::string_view own_row_target = "/whitewater/members?self=1";
// With this header field the row also has its stats. Earlier versions ignore a field, but not another target.
inline constexpr std::string_view stats_field = "whitewater-stats";

// A silent member that the leader is going to remove.
struct FutureRemoval {
  std::uint64_t id = 0;
  std::int64_t unix_seconds = 0;
  bool operator==(const FutureRemoval&) const = default;
};

// One line of the members' table. Numbers are JSON numbers; ids are 16 hexadecimal digits.
struct MemberRow {
  std::string name;
  std::uint64_t id = 0;
  MemberRole role = MemberRole::unreported;
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::string address;
  std::string log_strategy;  // uring, thread, buffered
  std::string reactor;       // io_uring, epoll
  std::string zone;          // where it runs; empty: not known
  std::string node_name;
  std::string preferred_leader_zone;  // as this member knows it
  std::uint64_t leader = 0;           // the leader as this member sees it; 0 prints as ""
  bool healthy = false;
  std::string reason;                   // why it is not healthy, in words; empty when it is
  std::int64_t unix_ms = 0;             // its clock when it made the row; 0: it was not reached
  bool votes = false;                   // by the configuration of the member that was asked
  std::int64_t without_vote_since = 0;  // seconds since 1970; 0: it votes, or it is not known
  std::int64_t removed_at = 0;  // when a silent member is removed if it stays silent: seconds since 1970; 0: it is kept
  std::optional<std::uint32_t> first_ordinal;  // of the StatefulSet, if the member that was asked may read it
  std::vector<FutureRemoval> removals;         // as the leader plans them, in its own row
  PeerTls peer_tls = PeerTls::unreported;
  std::string version{};  // of its executable; empty: an earlier one, which does not tell
  base::Symptom symptom = base::Symptom::none;
  // Set only while the member knows of another history: what its own store holds.
  std::int64_t revision = 0;
  std::uint64_t keys = 0;
  std::int64_t backup_verified_unix_s = 0;  // as `whitewater backup` has last told this member; 0: it has not
  std::string stats{};                      // MemberStats, as a JSON object; empty: not asked for, or not told
  bool is_scaled_in = false;                // the StatefulSet has no place for it; not part of the table
  // Its clock minus the asking member's; not part of the table.
  std::optional<std::int64_t> clock_offset_ms;
};
// A list and a newline. Every key up to "version" is always there; an ordinal that is not known is "".
[[nodiscard]] std::string encode_member_table(std::span<const MemberRow> rows);
// Nothing for a body that is no such table.
[[nodiscard]] std::optional<std::vector<MemberRow>> parse_member_table(std::string_view body);

}  // namespace whitewater::status
