// What etcd keeps in the buckets of its database, from 3.4 to 3.7, and the same as the store's values. Numbers are
// big-endian; the fields of a protobuf message are listed from 1 on. Pure. A decoder returns nothing for wrong bytes.
//
//   key        revision, with `t` behind it for a deletion -> key, create revision, mod revision, version, value, lease
//   lease      u64 id -> id, TTL. The remaining TTL is left out: by default etcd would grant no more than that at each renewal
//   authUsers  name -> name, bcrypt hash, roles, options (no password)
//   authRoles  name -> name, permissions (access, key, range end)
//   auth       authEnabled -> u8; authRevision -> u64
//   meta       scheduledCompactRev, finishedCompactRev -> revision; consistent_index -> u64
//              whitewaterSaved -> u64 cluster id, u64 seconds since 1970. Ours; etcd ignores it, and keeps it
//              whitewaterQuotas -> { blob of kv/quota_record.hpp }. The same; left out where there are none
//   alarm      (member id, kind) -> nothing
//   members    id in hexadecimal -> JSON
//
// A revision is u64 main, `_`, u64 sub.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::backup {

namespace bucket {
inline constexpr const char* keys = "key";
inline constexpr const char* leases = "lease";
inline constexpr const char* users = "authUsers";
inline constexpr const char* roles = "authRoles";
inline constexpr const char* auth = "auth";
inline constexpr const char* meta = "meta";
inline constexpr const char* members = "members";
inline constexpr const char* alarms = "alarm";
}  // namespace bucket

inline constexpr std::string_view auth_enabled_key = "authEnabled";
inline constexpr std::string_view auth_revision_key = "authRevision";
inline constexpr std::string_view applied_index_key = "consistent_index";
inline constexpr std::string_view finished_compaction_key = "finishedCompactRev";
inline constexpr std::string_view scheduled_compaction_key = "scheduledCompactRev";
inline constexpr std::string_view quotas_key = "whitewaterQuotas";
inline constexpr std::string_view provenance_key = "whitewaterSaved";

// Leaves room to move any revision forward.
inline constexpr kv::Revision revision_max = 1LL << 62;

[[nodiscard]] std::optional<std::uint64_t> from_big_endian(std::string_view bytes);

[[nodiscard]] std::string encode_revision(kv::RecordId id, bool is_tombstone = false);
// Also of a compaction at revision 0.
[[nodiscard]] std::optional<kv::RecordId> decode_revision(std::string_view bytes);

// Replaces `out`.
void encode_key_value(kv::RecordId id, const kv::RecordView& record, std::string& out);
// Points into `value`. An empty key marks the record by which `etcdutl snapshot restore` moves the revision forward.
[[nodiscard]] std::optional<kv::RecordView> decode_key_value(std::string_view name, std::string_view value);

// The member that this alarm calls CORRUPT. Nothing for any other alarm.
[[nodiscard]] std::optional<std::uint64_t> decode_corrupt_alarm(std::string_view key);

[[nodiscard]] std::string encode_etcd_lease(const kv::Lease& lease);
[[nodiscard]] std::optional<kv::Lease> decode_etcd_lease(std::string_view value);
[[nodiscard]] std::string encode_etcd_user(const kv::User& user);
[[nodiscard]] std::optional<kv::User> decode_etcd_user(std::string_view value);
[[nodiscard]] std::string encode_etcd_role(const kv::Role& role);
[[nodiscard]] std::optional<kv::Role> decode_etcd_role(std::string_view value);
using Quotas = std::map<std::string, kv::Quota>;  // by their prefixes
[[nodiscard]] std::string encode_quotas(const Quotas& quotas);
[[nodiscard]] std::optional<Quotas> decode_quotas(std::string_view value);

}  // namespace whitewater::backup
