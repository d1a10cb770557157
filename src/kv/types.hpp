// Requests and responses of the key-value store: etcd's v3 KV messages as plain structs (field meanings, defaults and
// limits as etcd's; all revisions are int64 like there). The API layer fills them from JSON (later protobuf) and prints
// the answers.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>
#include "base/features.hpp"

namespace whitewater::kv {

using Revision = std::int64_t;  // an empty store is at 1; 0 in a request means "current"

struct KeyValue {
  std::string key;
  Revision create_revision = 0;
  Revision mod_revision = 0;
  std::int64_t version = 0;
  std::string value;
  std::int64_t lease = 0;
  bool operator==(const KeyValue&) const = default;
};

// As it is in memory.
[[nodiscard]] inline std::size_t size_bytes(const KeyValue& kv) { return sizeof kv + kv.key.size() + kv.value.size(); }

// A pair without the bytes of its value. It points to its key.
struct PairHead {
  std::string_view key;
  Revision create_revision = 0;
  Revision mod_revision = 0;
  std::int64_t version = 0;
  std::size_t value_bytes = 0;
  std::int64_t lease = 0;
};

[[nodiscard]] inline PairHead head_of(const KeyValue& pair) {
  return {pair.key, pair.create_revision, pair.mod_revision, pair.version, pair.value.size(), pair.lease};
}

// One change of one key, as a watcher sees it.
struct Change {
  bool is_delete = false;  // then `kv` has a key and a mod revision alone
  KeyValue kv;
  bool operator==(const Change&) const = default;
};

enum class SortOrder : std::int32_t { none = 0, ascend = 1, descend = 2 };
enum class SortTarget : std::int32_t { key = 0, version = 1, create = 2, mod = 3, value = 4 };

struct RangeRequest {
  std::string key;
  std::string range_end;  // empty: one key; "\0": everything from key on
  std::int64_t limit = 0;
  Revision revision = 0;
  SortOrder sort_order = SortOrder::none;  // may hold an undeclared number from the wire; check_request refuses it
  SortTarget sort_target = SortTarget::key;
  bool serializable = false;
  bool keys_only = false;
  bool count_only = false;
  Revision min_mod_revision = 0;
  Revision max_mod_revision = 0;
  Revision min_create_revision = 0;
  Revision max_create_revision = 0;
};
struct RangeResponse {
  Revision header_revision = 0;
  std::vector<KeyValue> kvs;
  bool more = false;
  std::int64_t count = 0;
};

struct PutRequest {
  std::string key;
  std::string value;
  std::int64_t lease = 0;
  bool prev_kv = false;
  bool ignore_value = false;
  bool ignore_lease = false;
};
struct PutResponse {
  Revision header_revision = 0;
  std::optional<KeyValue> prev_kv;
};

struct DeleteRangeRequest {
  std::string key;
  std::string range_end;
  bool prev_kv = false;
};
struct DeleteRangeResponse {
  Revision header_revision = 0;
  std::int64_t deleted = 0;
  std::vector<KeyValue> prev_kvs;
};

enum class CompareResult : std::int32_t { equal = 0, greater = 1, less = 2, not_equal = 3 };
enum class CompareTarget : std::int32_t { version = 0, create = 1, mod = 2, value = 3, lease = 4 };

struct Compare {
  CompareResult result = CompareResult::equal;
  CompareTarget target = CompareTarget::version;
  std::string key;
  std::string range_end;
  std::int64_t number = 0;  // version, create_revision, mod_revision or lease, as `target` says; 0 when not given
  std::string value;        // for target value
};

struct RequestOp;
struct TxnRequest {
  std::vector<Compare> compare;
  std::vector<RequestOp> success;
  std::vector<RequestOp> failure;
};
// An op without a member ("std::monostate") came empty from the wire; check_request refuses it.
struct RequestOp {
  std::variant<std::monostate, RangeRequest, PutRequest, DeleteRangeRequest, TxnRequest> op;
};

struct ResponseOp;
struct TxnResponse {
  Revision header_revision = 0;
  bool succeeded = false;
  std::vector<ResponseOp> responses;
};
struct ResponseOp {
  std::variant<RangeResponse, PutResponse, DeleteRangeResponse, TxnResponse> op;
};

struct CompactionRequest {
  Revision revision = 0;
  bool physical = false;
};
struct CompactionResponse {
  Revision header_revision = 0;
};

// What the members of a cluster use together (docs/decisions/0012). It is raised by a command, never lowered, and only
// when every member knows the new one.
using Level = std::uint16_t;
inline constexpr Level level_leases = row_of(base::Feature::leases).level;
inline constexpr Level level_users = row_of(base::Feature::users).level;
inline constexpr Level level_large_entries = row_of(base::Feature::large_entries).level;
inline constexpr Level level_quotas = row_of(base::Feature::quotas).level;
inline constexpr Level level_standby = row_of(base::Feature::standby).level;
inline constexpr Level level_max = base::features.back().level;

// Of a key that is written. The index keeps each key in memory, and its size in 21 bits.
inline constexpr std::size_t key_bytes_max = (2UL << 20) - 1;

using LeaseId = std::int64_t;
// Times are in seconds, as in etcd. The store has no clock: the lessor of each member counts (replica/lessor.hpp).
struct Lease {
  LeaseId id = 0;
  std::int64_t ttl_seconds = 0;
  std::int64_t remaining_seconds = 0;  // of it, at the last checkpoint; 0: all, there was none since the last renewal
  std::uint64_t mark = 0;              // the log entry of the last MarkLeases; 0: none since the last renewal
  bool operator==(const Lease&) const = default;
};

// The commands of format 2. RaiseLevel is the first of them in any log; below level_leases the others have no effect.
struct RaiseLevel {
  Level level = 0;
};
struct GrantLease {
  LeaseId id = 0;
  std::int64_t ttl_seconds = 0;
};
// A leader that takes a lease for expired may not have seen a renewal that is in the log already. So it marks the lease
// first. A renewal takes the mark away, and without it neither the expiry nor a checkpoint has an effect. A mark, unlike
// a count of renewals, need not be written to the store at each renewal.
struct MarkLeases {
  std::vector<LeaseId> ids;
};
struct RevokeLease {
  LeaseId id = 0;
  std::uint64_t mark = 0;  // 0: in any case, because a client asks for it
};
struct RenewLeases {
  std::vector<LeaseId> ids;
};
struct CheckpointLeases {
  std::vector<Lease> leases;  // their ttl_seconds does not count
};
struct LeaseResponse {
  Revision header_revision = 0;
  std::vector<std::int64_t> ttl_seconds;  // of each lease of RenewLeases; 0: there is none
};

enum class Access : std::int32_t { read = 0, write = 1, read_write = 2 };
struct Permission {
  Access access = Access::read;
  std::string key;
  std::string range_end;  // as in a request
  bool operator==(const Permission&) const = default;
};

inline constexpr std::size_t auth_name_bytes_max = 256;  // of a user or a role

// On whose behalf a command or a read runs. The member that took the request has checked the proof.
struct Actor {
  std::string user{};                // empty: anonymous
  std::uint64_t login_revision = 0;  // the auth revision when the password was checked; 0: proved by a certificate
  bool is_member = false;            // holds the members' secret or certificate, and so has every right
  bool operator==(const Actor&) const = default;
};

// A change of users, roles or permissions. It needs level_users.
struct ChangeAuth {
  enum class Kind : std::uint8_t {
    enable = 1,
    disable,
    add_user,
    delete_user,
    change_password,
    grant_role,
    revoke_role,
    add_role,
    delete_role,
    grant_permission,
    revoke_permission,
    enable_with_root  // also makes the user root; no effect if auth has ever been enabled
  };
  Kind kind = Kind::enable;
  std::string user{};
  std::string role{};
  std::string password_hash{};  // empty: a user who has a certificate instead
  std::string token_key{};      // when auth is enabled: signs simple tokens
  Permission permission{};
};

// Whether members refuse each other's plain text (docs/decisions/0014). It needs no level: the log of a cluster that was
// opened again must be readable by earlier versions, which skip this command.
struct ClosePeers {
  bool is_closed = true;
};

// A limit on the keys that begin with a prefix. Their history does not count (docs/decisions/0024).
struct Quota {
  static constexpr std::uint64_t no_limit = UINT64_MAX;
  static constexpr std::size_t prefix_bytes_max = 1024;
  static constexpr std::size_t count_max = 256;

  std::string prefix;  // not empty
  std::uint64_t keys_max = no_limit;
  std::uint64_t bytes_max = no_limit;  // of the keys and their values
  bool is_warn_only = false;
  bool operator==(const Quota&) const = default;
};
// It needs level_quotas.
struct ChangeQuota {
  Quota quota;
  bool is_removal = false;  // then only the prefix counts
};
// The answer to a write that a quota has refused. It has had no effect.
struct OverQuota {
  enum class Measure : std::uint8_t { keys, bytes };
  std::string prefix;
  Measure measure = Measure::keys;
  std::uint64_t limit = 0;
  bool operator==(const OverQuota&) const = default;
};

// A step of a standby, or a fence at its source. It needs level_standby.
struct StandbyCommand {
  std::string step;  // standby_steps.hpp decodes it
};

// The answer to ChangeAuth, ClosePeers, ChangeQuota and StandbyCommand.
struct Done {
  Revision header_revision = 0;
};

// Everything that goes through the log.
using Command =
    std::variant<PutRequest, DeleteRangeRequest, TxnRequest, CompactionRequest, RaiseLevel, GrantLease, MarkLeases,
                 RevokeLease, RenewLeases, CheckpointLeases, ChangeAuth, ClosePeers, ChangeQuota, StandbyCommand>;

// Refusals, each with etcd's gRPC code and exact message (api/errors.hpp holds the table: the strings are API).
enum class ErrorCode : std::uint8_t {
  key_not_provided = 1,  // "key is not provided"
  key_not_found,         // "key not found"
  value_provided,        // "value is provided"
  lease_provided,        // "lease is provided"
  too_many_operations,   // "too many operations in txn request"
  duplicate_key,         // "duplicate key given in txn request"
  invalid_sort_option,   // "invalid sort option"
  compacted,             // "mvcc: required revision has been compacted"
  future_revision,       // "mvcc: required revision is a future revision"
  lease_not_found,       // "requested lease not found"
  malformed_command,     // a command in the log that this version cannot decode
  response_too_large,    // a read that would have to hold more than PieceLimits::total_bytes
  lease_exists,          // "lease already exists"
  key_too_large,         // more than key_bytes_max
  // Of users and rights.
  user_name_empty,
  role_name_empty,
  invalid_auth_token,
  permission_denied,
  invalid_auth_management,
  root_user_missing,
  root_role_missing,
  user_exists,
  user_not_found,
  role_exists,
  role_not_found,
  role_not_granted,
  permission_not_granted,
  auth_too_large,
  // Of quotas.
  quota_not_found,
  too_many_quotas,
  // Of a standby and its source.
  standby,           // only the source changes keys, leases and users
  fenced,            // a standby has raised its fence
  out_of_step,       // a step of a standby does not fit the store's state
  contradicts_keys,  // a revision of the source does not follow from the keys
};

using CommandResponse = std::variant<ErrorCode, PutResponse, DeleteRangeResponse, TxnResponse, CompactionResponse,
                                     LeaseResponse, Done, OverQuota>;
using RangeResult = std::variant<ErrorCode, RangeResponse>;

}  // namespace whitewater::kv
