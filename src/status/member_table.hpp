// The JSON table of members that GET /whitewater/members returns and `whitewater members` prints. The member that gets
// the request writes it. Other members and the client commands read it, using the same list of fields. The functions do
// no I/O and may run on any thread.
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

// The HTTP target that requests only the responding member's own row of the table of members.
inline constexpr std::string_view own_row_target = "/whitewater/members?self=1";
// An HTTP request header for GET /whitewater/members that asks for MemberStats in the response. It is not a query
// parameter because earlier versions ignore an unknown header, but would not recognize a different URL.
inline constexpr std::string_view stats_field = "whitewater-stats";

// An unresponsive member that the leader plans to remove, and the time of the planned removal.
struct FutureRemoval {
  std::uint64_t id = 0;
  std::int64_t unix_seconds = 0;
  bool operator==(const FutureRemoval&) const = default;
};

// One row of the table of members. In JSON, ids are strings of 16 hexadecimal digits, and the other integers are
// numbers.
struct MemberRow {
  std::string name;
  std::uint64_t id = 0;
  MemberRole role = MemberRole::unreported;
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::string address;
  std::string log_strategy;  // How the member writes its log: "uring", "thread" or "buffered".
  std::string reactor;       // The backend of the member's event loop: "io_uring" or "epoll".
  std::string zone;          // The zone in which the member runs, or empty if it is unknown.
  std::string node_name;
  // The zone in which the leader should preferably run, according to this member's options.
  std::string preferred_leader_zone;
  // The id of the leader as this member sees it. If there is none, it is 0 and is encoded as "".
  std::uint64_t leader = 0;
  bool healthy = false;
  std::string reason;        // Why the member is not healthy, or empty if it is healthy.
  std::int64_t unix_ms = 0;  // The member's wall clock when it built this row, or 0 if the member was unreachable.
  // True if the member is a voter, according to the Raft configuration of the member that serves GET
  // /whitewater/members.
  bool votes = false;
  // The Unix time in seconds since which the member has had no vote. It is 0 if the member votes or the time is
  // unknown.
  std::int64_t without_vote_since = 0;
  // The Unix time in seconds at which the member will be removed if it stays unresponsive, or 0 if no removal is
  // planned.
  std::int64_t removed_at = 0;
  // The ordinal at which the StatefulSet's pods start, or nullopt if it is unknown.
  std::optional<std::uint32_t> first_ordinal;
  // The removals of unresponsive members that the leader plans. It is empty unless this MemberRow describes the leader.
  std::vector<FutureRemoval> removals;
  PeerTls peer_tls = PeerTls::unreported;
  // The version of the member's executable. It is empty for earlier versions, which do not report it.
  std::string version{};
  base::Symptom symptom = base::Symptom::none;
  // The revision and the number of keys of the member's store. They are set only while the member knows that another
  // member's log has forked from its own.
  std::int64_t revision = 0;
  std::uint64_t keys = 0;
  // The Unix time up to which the continuous backup is known to be restorable. It is 0 if the backup has not reported
  // to this member.
  std::int64_t backup_verified_unix_s = 0;
  // The member's MemberStats as a JSON object. It is empty if the stats were not requested or not provided.
  std::string stats{};
  // True if the member's ordinal is outside the StatefulSet's current range of replicas. This field is not encoded in
  // JSON.
  bool is_scaled_in = false;
  // The member's clock minus the clock of the member that serves GET /whitewater/members. This field is not encoded in
  // JSON.
  std::optional<std::int64_t> clock_offset_ms;
};
// Encodes the rows as a JSON array, followed by a newline. Every key up to "version" is always present. An unknown
// ordinal is encoded as "".
[[nodiscard]] std::string encode_member_table(std::span<const MemberRow> rows);
// Parses the output of encode_member_table(). Returns nullopt if `body` is not a table of members.
[[nodiscard]] std::optional<std::vector<MemberRow>> parse_member_table(std::string_view body);

}  // namespace whitewater::status
