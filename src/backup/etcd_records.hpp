// Converts between the store's values and the records in the buckets of etcd's database (3.4 to 3.7). The functions do
// no I/O, and each decoder returns nullopt for invalid bytes. The table shows each bucket's keys and values. Numbers
// are big-endian, and the fields of a protobuf message are listed in order, starting at field 1.
//
//   key        revision, followed by `t` for a deletion -> key, create revision, mod revision, version, value, lease
//   lease      u64 id -> id, TTL
//   authUsers  name -> name, bcrypt hash, roles, options (no password)
//   authRoles  name -> name, permissions (access, key, range end)
//   auth       authEnabled -> u8; authRevision -> u64
//   meta       scheduledCompactRev, finishedCompactRev -> revision; consistent_index -> u64
//              whitewaterSaved -> u64 cluster id, u64 seconds since 1970
//              whitewaterQuotas -> one blob (kv/quota_record.hpp) for each quota
//   alarm      (member id, kind) -> nothing
//   members    id in hexadecimal -> JSON
//
// A revision is encoded as u64 main, `_`, u64 sub.
//
// A lease's remaining TTL is not written. By default, etcd would renew the lease only for that remaining time instead
// of its full TTL.
//
// The two whitewater* keys are Whitewater's own, and etcd ignores but preserves them. whitewaterQuotas is omitted if
// there are no quotas.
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

// The highest revision that a backup may contain. It leaves room to move a revision forward without overflow.
inline constexpr kv::Revision revision_max = 1LL << 62;

[[nodiscard]] std::optional<std::uint64_t> from_big_endian(std::string_view bytes);

[[nodiscard]] std::string encode_revision(kv::RecordId id, bool is_tombstone = false);
// Decodes a revision, or returns nullopt if it is malformed. Revision 0 is accepted, because etcd can record a
// compaction at that revision.
[[nodiscard]] std::optional<kv::RecordId> decode_revision(std::string_view bytes);

// Encodes a record as etcd's KeyValue message. It replaces the content of `out`.
void encode_key_value(kv::RecordId id, const kv::RecordView& record, std::string& out);
// Decodes an entry of etcd's bucket `key`. The result points into `value`. A result with an empty key is the
// placeholder record that `etcdutl snapshot restore` writes to bump the revision.
[[nodiscard]] std::optional<kv::RecordView> decode_key_value(std::string_view name, std::string_view value);

// Returns the id of the member that a CORRUPT alarm refers to, or nullopt for any other alarm.
[[nodiscard]] std::optional<std::uint64_t> decode_corrupt_alarm(std::string_view key);

[[nodiscard]] std::string encode_etcd_lease(const kv::Lease& lease);
[[nodiscard]] std::optional<kv::Lease> decode_etcd_lease(std::string_view value);
[[nodiscard]] std::string encode_etcd_user(const kv::User& user);
[[nodiscard]] std::optional<kv::User> decode_etcd_user(std::string_view value);
[[nodiscard]] std::string encode_etcd_role(const kv::Role& role);
[[nodiscard]] std::optional<kv::Role> decode_etcd_role(std::string_view value);
using Quotas = std::map<std::string, kv::Quota>;  // The quotas, keyed by their key prefix.
[[nodiscard]] std::string encode_quotas(const Quotas& quotas);
[[nodiscard]] std::optional<Quotas> decode_quotas(std::string_view value);

}  // namespace whitewater::backup
