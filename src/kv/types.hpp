// This file defines the requests and responses of the key-value store, which are etcd's v3 KV messages as plain
// structs. The meanings, defaults and limits of the fields are the same as in etcd, and all revisions are int64. The
// API layer decodes the requests from JSON or protobuf, and encodes the responses.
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

using Revision = std::int64_t;  // An empty store is at revision 1. In a request, 0 means the current revision.

struct KeyValue {
  std::string key;
  Revision create_revision = 0;
  Revision mod_revision = 0;
  std::int64_t version = 0;
  std::string value;
  std::int64_t lease = 0;
  bool operator==(const KeyValue&) const = default;
};

// Returns the size of the pair in memory.
[[nodiscard]] inline std::size_t size_bytes(const KeyValue& kv) { return sizeof kv + kv.key.size() + kv.value.size(); }

// A key-value pair with the size of its value instead of the value itself. It does not own the bytes of `key`.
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
  bool is_delete = false;  // If true, only the key and mod_revision of `kv` are set.
  KeyValue kv;
  bool operator==(const Change&) const = default;
};

enum class SortOrder : std::int32_t { none = 0, ascend = 1, descend = 2 };
enum class SortTarget : std::int32_t { key = 0, version = 1, create = 2, mod = 3, value = 4 };

struct RangeRequest {
  std::string key;
  std::string range_end;  // If empty, the range is the single key. If "\0", it is every key from `key` on.
  std::int64_t limit = 0;
  Revision revision = 0;
  // A client can send a number that is not a valid SortOrder. check_request refuses such a request.
  SortOrder sort_order = SortOrder::none;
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
  // The version, create revision, mod revision or lease to compare with, depending on `target`. It is 0 if the client
  // gave none.
  std::int64_t number = 0;
  // The value to compare with, if `target` is CompareTarget::value.
  std::string value;
};

struct RequestOp;
struct TxnRequest {
  std::vector<Compare> compare;
  std::vector<RequestOp> success;
  std::vector<RequestOp> failure;
};
// One operation of a transaction. It holds std::monostate if the client sent an empty operation, which check_request
// refuses.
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

// The feature level, which determines the features that all members of a cluster use (docs/decisions/0012). A command
// raises it, but only when every member supports the new level. It is never lowered.
using Level = std::uint16_t;
inline constexpr Level level_leases = row_of(base::Feature::leases).level;
inline constexpr Level level_users = row_of(base::Feature::users).level;
inline constexpr Level level_large_entries = row_of(base::Feature::large_entries).level;
inline constexpr Level level_quotas = row_of(base::Feature::quotas).level;
inline constexpr Level level_standby = row_of(base::Feature::standby).level;
inline constexpr Level level_max = base::features.back().level;

// The size limit of a key that is written. The index keeps every key in memory, and stores its size in 21 bits.
inline constexpr std::size_t key_bytes_max = (2UL << 20) - 1;

using LeaseId = std::int64_t;
// A lease as the store keeps it. Times are in seconds, as in etcd. The store has no clock, so each member's lessor
// tracks the expiry (replica/lessor.hpp).
struct Lease {
  LeaseId id = 0;
  std::int64_t ttl_seconds = 0;
  // The remaining TTL at the last checkpoint. It is 0 if there was no checkpoint since the last renewal, which means
  // that the full TTL remains.
  std::int64_t remaining_seconds = 0;
  // Protects a renewed lease from an outdated expiry. Before the leader expires a lease or checkpoints its TTL, a
  // MarkLeases command stores its own log index here, unless one is set already. A renewal resets the field to 0, which
  // cancels the expiry or checkpoint.
  std::uint64_t mark = 0;
  bool operator==(const Lease&) const = default;
};

// A command that raises the cluster's feature level. It must precede the first lease command in the log, because lease
// commands have no effect below level_leases. RaiseLevel and the lease commands need version 2 of the command encoding.
struct RaiseLevel {
  Level level = 0;
};
struct GrantLease {
  LeaseId id = 0;
  std::int64_t ttl_seconds = 0;
};
// A command that prepares leases for an expiry or a TTL checkpoint. The leader cannot expire a lease directly, because
// a renewal may already be in the log but not yet applied. So this command first sets Lease::mark, which any renewal
// clears. The RevokeLease or CheckpointLeases command that follows is ignored if the mark has changed.
//
// Counting renewals would work too, but would require a write to the store at every renewal.
struct MarkLeases {
  std::vector<LeaseId> ids;
};
struct RevokeLease {
  LeaseId id = 0;
  // For an expiry, the value of Lease::mark when the leader decided to expire the lease. A renewal clears that field,
  // so the command is ignored if the two differ. It is 0 if a client requested the revocation, which is then
  // unconditional.
  std::uint64_t mark = 0;
};
struct RenewLeases {
  std::vector<LeaseId> ids;
};
struct CheckpointLeases {
  // The leases to checkpoint, each with the `remaining_seconds` to store. A lease is skipped if its `mark` shows that
  // it has been renewed in the meantime. `ttl_seconds` is ignored.
  std::vector<Lease> leases;
};
struct LeaseResponse {
  Revision header_revision = 0;
  std::vector<std::int64_t> ttl_seconds;  // For RenewLeases, the TTL of each lease, or 0 if the lease does not exist.
};

enum class Access : std::int32_t { read = 0, write = 1, read_write = 2 };
struct Permission {
  Access access = Access::read;
  std::string key;
  std::string range_end;  // This has the same meaning as RangeRequest::range_end.
  bool operator==(const Permission&) const = default;
};

inline constexpr std::size_t auth_name_bytes_max = 256;  // The size limit of a user name or role name.

// The identity on whose behalf a command or a read runs. The member that received the request has already authenticated
// it.
struct Actor {
  // The user name, or empty for an anonymous client.
  std::string user{};
  // The auth revision at which the password was checked, or 0 if a certificate authenticated the user.
  std::uint64_t login_revision = 0;
  // True if the caller has the cluster members' secret or certificate, and therefore has every permission.
  bool is_member = false;
  bool operator==(const Actor&) const = default;
};

// A command that changes users, roles or permissions. It requires the feature level level_users.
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
    // Creates the user root and enables auth. It has no effect if auth has ever been enabled.
    enable_with_root
  };
  Kind kind = Kind::enable;
  std::string user{};
  std::string role{};
  std::string password_hash{};  // Empty for a user who authenticates with a certificate instead.
  std::string token_key{};      // For a command that enables auth, the key that signs simple tokens.
  Permission permission{};
};

// A command that sets whether members refuse plain-text connections from each other (docs/decisions/0014). Unlike other
// new commands, it does not require a higher feature level, because that would rule out downgrades for good. Older
// Whitewater versions simply ignore it. Allow plain text again before a downgrade.
struct ClosePeers {
  bool is_closed = true;
};

// A limit on the number and size of the keys with a given prefix. Old versions of the keys do not count
// (docs/decisions/0024).
struct Quota {
  static constexpr std::uint64_t no_limit = UINT64_MAX;
  static constexpr std::size_t prefix_bytes_max = 1024;
  static constexpr std::size_t count_max = 256;

  std::string prefix;  // The quota applies to the keys that start with this prefix, which must not be empty.
  std::uint64_t keys_max = no_limit;
  std::uint64_t bytes_max = no_limit;  // The limit on the total size of the keys and their values.
  bool is_warn_only = false;
  bool operator==(const Quota&) const = default;
};
// A command that sets or removes a quota. It requires the feature level level_quotas.
struct ChangeQuota {
  Quota quota;
  bool is_removal = false;  // If true, the quota is removed, and only `quota.prefix` is used.
};
// The response to a write that a quota has refused. The write has had no effect.
struct OverQuota {
  enum class Measure : std::uint8_t { keys, bytes };
  std::string prefix;
  Measure measure = Measure::keys;
  std::uint64_t limit = 0;
  bool operator==(const OverQuota&) const = default;
};

// A command with which a standby cluster replicates another cluster, or blocks that cluster's writes in order to take
// over. It requires the feature level level_standby.
struct StandbyCommand {
  std::string step;  // The encoded StandbyStep (see standby_steps.hpp).
};

// The response to a successful ChangeAuth, ClosePeers, ChangeQuota or StandbyCommand.
struct Done {
  Revision header_revision = 0;
};

// Any command that is replicated through the Raft log.
using Command =
    std::variant<PutRequest, DeleteRangeRequest, TxnRequest, CompactionRequest, RaiseLevel, GrantLease, MarkLeases,
                 RevokeLease, RenewLeases, CheckpointLeases, ChangeAuth, ClosePeers, ChangeQuota, StandbyCommand>;

// The errors with which the store refuses a request. api/errors.hpp maps each to etcd's gRPC code and exact message,
// which is part of the API. The quoted comments below are those messages.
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
  malformed_command,     // This version cannot decode a command in the log.
  response_too_large,    // A read would have to hold more than PieceLimits::total_bytes in memory.
  lease_exists,          // "lease already exists"
  key_too_large,         // The key is longer than key_bytes_max.
  // The following errors concern users, roles and permissions.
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
  // The following errors concern quotas.
  quota_not_found,
  too_many_quotas,
  // The following errors concern a standby and its source.
  // This cluster is a standby, so its keys, leases and users change only through replication from another cluster.
  standby,
  fenced,       // This cluster refuses writes because a standby cluster is taking over from it, or has done so.
  out_of_step,  // A standby command is not valid in the store's current state.
  // A standby cluster received a change that is inconsistent with its own copy of the changed key.
  contradicts_keys,
};

using CommandResponse = std::variant<ErrorCode, PutResponse, DeleteRangeResponse, TxnResponse, CompactionResponse,
                                     LeaseResponse, Done, OverQuota>;
using RangeResult = std::variant<ErrorCode, RangeResponse>;

}  // namespace whitewater::kv
