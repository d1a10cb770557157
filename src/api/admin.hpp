// Members and status: the messages of etcd's services Cluster and Maintenance, and their answers in JSON. Structs in, text
// out; the services fill them from the replica. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "api/response_header.hpp"

namespace whitewater::api {

struct MemberListRequest {
  bool linearizable = false;  // etcd's clients ask for true; then a linearizable read comes first
  bool operator==(const MemberListRequest&) const = default;
};

struct Member {
  std::uint64_t id = 0;
  std::string name;  // empty: added but never started
  std::vector<std::string> peer_urls;
  std::vector<std::string> client_urls;
  bool is_learner = false;
};

// Asks the process at the first of these URLs to join. It has no vote before it has caught up.
struct MemberAddRequest {
  std::vector<std::string> peer_urls;
  bool is_learner = false;  // counts with manual_membership; otherwise the autopilot decides who votes
  bool must_run = false;    // not etcd's: refused while no process answers at the address
  bool operator==(const MemberAddRequest&) const = default;
};
struct MemberRemoveRequest {
  std::uint64_t id = 0;
  bool operator==(const MemberRemoveRequest&) const = default;
};
struct MemberUpdateRequest {
  std::uint64_t id = 0;
  std::vector<std::string> peer_urls;
  bool operator==(const MemberUpdateRequest&) const = default;
};
struct MemberPromoteRequest {
  std::uint64_t id = 0;
  bool operator==(const MemberPromoteRequest&) const = default;
};

// MemberRemove, MemberUpdate and MemberPromote are answered by the resulting list.
struct MemberListResponse {
  std::vector<Member> members;
};
struct MemberAddResponse {
  Member member;  // also among the members
  std::vector<Member> members;
};

struct StatusRequest {
  bool operator==(const StatusRequest&) const = default;
};

struct StatusResponse {
  std::string version;  // emulated etcd version, digits and dots only: clients parse it
  std::int64_t db_size_bytes = 0;
  std::uint64_t leader = 0;  // 0: none; then `errors` holds "etcdserver: no leader"
  std::uint64_t raft_index = 0;
  std::uint64_t raft_term = 0;
  std::uint64_t raft_applied_index = 0;
  std::vector<std::string> errors;
  std::int64_t db_size_in_use_bytes = 0;
  bool is_learner = false;
  std::string storage_version;
  std::int64_t db_size_quota_bytes = 0;
};

enum class AlarmAction : std::int32_t { get = 0, activate = 1, deactivate = 2 };
enum class AlarmType : std::int32_t { none = 0, no_space = 1, corrupt = 2 };

// An alarm is the state of one member's volume or store. It begins and ends with that state.
struct AlarmRequest {
  AlarmAction action = AlarmAction::get;
  std::uint64_t member_id = 0;
  AlarmType alarm = AlarmType::none;
  bool operator==(const AlarmRequest&) const = default;
};
struct AlarmMember {
  std::uint64_t member_id = 0;
  AlarmType alarm = AlarmType::none;
  bool operator==(const AlarmMember&) const = default;
};
struct AlarmResponse {
  std::vector<AlarmMember> alarms;
};

struct MoveLeaderRequest {
  std::uint64_t target_id = 0;
  bool operator==(const MoveLeaderRequest&) const = default;
};
struct MoveLeaderResponse {};

struct HashRequest {
  bool operator==(const HashRequest&) const = default;
};
struct HashResponse {
  std::uint32_t hash = 0;
};

struct HashKvRequest {
  std::int64_t revision = 0;  // 0: the present one
  bool operator==(const HashKvRequest&) const = default;
};
struct HashKvResponse {
  std::uint32_t hash = 0;
  std::int64_t compact_revision = 0;
  std::int64_t hash_revision = 0;
};

struct DefragmentRequest {
  bool operator==(const DefragmentRequest&) const = default;
};
struct DefragmentResponse {};

struct SnapshotRequest {
  bool operator==(const SnapshotRequest&) const = default;
};
struct SnapshotResponse {
  std::int64_t revision = 0;          // of the snapshot. Only the first response has it, and a header
  std::uint64_t remaining_bytes = 0;  // without the SHA-256, which the last response holds
  std::string blob{};
  std::string_view version{};
};

enum class DowngradeAction : std::int32_t { validate = 0, enable = 1, cancel = 2 };

struct DowngradeRequest {
  DowngradeAction action = DowngradeAction::validate;
  std::string version;
  bool operator==(const DowngradeRequest&) const = default;
};
struct DowngradeResponse {
  std::string version;  // of the cluster
};

// The header's revision is sent as 0 whatever `header` holds: etcd does so for everything about the cluster.
[[nodiscard]] std::string encode_member_list(const ResponseHeader& header, std::span<const Member> members);
[[nodiscard]] std::string encode_member_added(const ResponseHeader& header, const Member& added,
                                              std::span<const Member> members);
[[nodiscard]] std::string encode_hash(const ResponseHeader& header, const HashKvResponse& response);
[[nodiscard]] std::string encode_alarms(const ResponseHeader& header, const AlarmResponse& response);
// With "etcdserver: no leader" when `leader` is 0.
[[nodiscard]] std::vector<std::string> errors_of(const StatusResponse& status);
[[nodiscard]] std::string encode_status(const ResponseHeader& header, const StatusResponse& status);

}  // namespace whitewater::api
