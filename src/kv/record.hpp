// A record is what the store keeps for one key at one revision. This file defines the names and the encoding of
// records, and the store's meta record. It only encodes and decodes, and is used on the store's thread. It does not
// know where records are kept (backend.hpp) or which of them are current (index.hpp).
//
// A record's name is its revision (main, sub) as 12 big-endian bytes, so that names sort in the order of history.
// A record's layout is: u8 kind (1 put, 2 tombstone); for a put, u64 create revision, u64 version and u64 lease; then
// u32 key length and the key. For a put, the remaining bytes are the value.
//
// A lease is also a record (kind 3). Its main revision is the revision at which it was granted or changed. Its sub
// revision is record_sub_lease plus the number of earlier lease changes at that revision. Names therefore stay in the
// order of history, and no earlier record is overwritten. When a lease changes or ends, its old record is erased.
// Users, roles (auth_record.hpp), quotas (quota_record.hpp) and the state of a standby (standby_record.hpp) are named
// in the same way, and count as lease changes.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "kv/auth_record.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

using base::Index;

struct StandbyState;

inline constexpr std::size_t record_name_bytes = 12;
// The sub revision that is reserved for the store's meta record (rocksdb/records.hpp). All other records have lower sub
// revisions.
inline constexpr std::uint32_t record_sub_meta = 0xffffffffU;
// Sub revisions from this value on belong to the records of leases, users, roles, quotas and the standby state.
inline constexpr std::uint32_t record_sub_lease = 0x80000000U;
// The size limit of a record. It must fit the key and value of the largest command (command_bytes_max in
// command_codec.hpp) plus the record's own header.
inline constexpr std::size_t record_bytes_max = (11UL << 20) + 64;
// The highest version that a key can have, because the index stores a version in 50 bits. A million writes per second
// would reach it in 35 years.
inline constexpr std::int64_t version_max = (std::int64_t{1} << 50) - 1;
// The size limit of the cluster configuration in the meta record. 64 members with the longest names take 17 KiB.
inline constexpr std::size_t configuration_bytes_max = 64UL << 10;
// The newest format version of the meta record. The meta record's version is also the format version of the store.
inline constexpr std::uint8_t meta_version_max = 3;

// Identifies one change of one key by the revision of its transaction and its sequence number within that transaction.
struct RecordId {
  Revision main = 0;  // The main revision, which is positive for every record.
  std::uint32_t sub = 0;
  auto operator<=>(const RecordId&) const = default;
};

[[nodiscard]] std::array<char, record_name_bytes> encode_name(RecordId id);
// Decodes a record id from its 12-byte name. `name` must be exactly record_name_bytes long.
[[nodiscard]] RecordId decode_name(std::string_view name);

// A decoded record of a key. `key` and `value` point into the bytes that it was decoded from.
struct RecordView {
  bool tombstone = false;
  std::string_view key;
  Revision create_revision = 0;  // In a tombstone, create_revision, version and lease are all 0.
  std::int64_t version = 0;
  std::int64_t lease = 0;
  std::string_view value;
};

[[nodiscard]] std::string encode_record(const RecordView& record);
// Returns the encoded size of a key's record, including its name (the encoded RecordId).
[[nodiscard]] constexpr std::size_t record_size_bytes(bool tombstone, std::size_t key_bytes, std::size_t value_bytes) {
  constexpr std::size_t kind_and_key_length = 1 + 4;
  constexpr std::size_t put_numbers = 3 * 8;
  return record_name_bytes + kind_and_key_length + key_bytes + (tombstone ? 0 : put_numbers + value_bytes);
}
// Decodes a put or tombstone record. Returns Errc::malformed if `bytes` is not valid output of encode_record.
[[nodiscard]] base::Result<RecordView> decode_record(std::string_view bytes);
// Decodes a record that this store wrote itself. Throws StoreDamage if it is malformed, and the caller must then report
// the damage to the store.
[[nodiscard]] RecordView decode_own_record(std::string_view bytes);
[[nodiscard]] PairHead to_head(RecordId id, const RecordView& record);
[[nodiscard]] KeyValue to_key_value(RecordId id, const RecordView& record);

[[nodiscard]] std::string encode_record(const Lease& lease);
// Returns Errc::malformed if `bytes` is not a valid lease record.
[[nodiscard]] base::Result<Lease> decode_lease(std::string_view bytes);

// The contents of the meta record, which describes the store as a whole. It is always written in the same atomic batch
// as the records that it describes.
struct StoreMeta {
  // The records reflect every log entry up to this index.
  Index applied;
  // The revision of the newest write transaction, or 1 if there has been none.
  Revision current = 1;
  // Reads below this revision are refused. It is -1 if the store was never compacted.
  Revision compacted = -1;
  // The records that compactions up to this revision made obsolete have been removed.
  Revision compaction_finished = -1;
  // The encoded cluster configuration as of `applied`, which the store does not interpret. It is empty until the first
  // configuration is applied.
  base::SharedBytes configuration;
  // The cluster's feature level. While it is 0 and `are_peers_closed` is false, the struct is encoded in format 1,
  // which has no such field.
  Level level = 0;
  // The number of non-key records, such as leases, users and quotas, written since the store reached revision
  // `current`. These records do not advance the revision, so this counter gives each of them a unique id. The next one
  // gets the sub revision `record_sub_lease + lease_changes`.
  std::uint32_t lease_changes = 0;
  // Whether members refuse plain-text connections from each other. On disk, a true value is expressed by encoding this
  // struct with format version 3.
  bool are_peers_closed = false;
  bool operator==(const StoreMeta&) const = default;

  void advance_revision(Revision revision) {
    if (revision != current) lease_changes = 0;
    current = revision;
  }
};

// The result of check_record(), which decodes a record and checks that it may follow the record `previous` in a store
// whose meta record is `meta`. Every record from the disk or from another member is checked in this way before it
// enters the index.
struct CheckedRecord {
  RecordView record;                         // Set if the record is a put or tombstone of a key.
  std::optional<Lease> lease;                // Set if the record is a lease.
  std::shared_ptr<const AuthRecord> auth{};  // Set if the record is a user, a role or the auth settings.
  std::shared_ptr<const Quota> quota{};
  std::shared_ptr<const StandbyState> standby{};
  const char* problem = nullptr;  // Describes what is wrong with the record, or is null if the record is valid.
};
[[nodiscard]] CheckedRecord check_record(const StoreMeta& meta, RecordId previous, RecordId id, std::string_view bytes);

[[nodiscard]] std::string encode_meta(const StoreMeta& meta);
// Decodes the meta record. Format 2 appends u16 level and u32 lease_changes to format 1. Format 3 has the same fields
// as format 2, and means that `are_peers_closed` is true. Fails with `malformed`, or with `unsupported_version` if a
// newer version wrote the store.
[[nodiscard]] base::Result<StoreMeta> decode_meta(std::string_view bytes);

}  // namespace whitewater::kv
