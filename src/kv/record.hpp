// Records: what the store keeps per key and revision, their names, their bytes, and the store's meta record. Pure
// encoding; owned by the store's thread. Does not know where records are kept (backend.hpp) nor which are current
// (index.hpp).
//
// A record's name is its revision (main, sub), 12 bytes big-endian, so that byte order is the order of history.
// A record's bytes: u8 kind (1 put, 2 tombstone), then for a put u64 create revision, u64 version, u64 lease; then u32
// key length and key; for a put the rest is the value.
//
// A lease is a record too (kind 3), whose name is the revision at which it was granted or changed and record_sub_lease
// plus the number of lease changes at that revision. So names stay in the order of history, and no earlier record is
// touched. When a lease changes or ends, its old record is erased. Users, roles (auth_record.hpp), quotas
// (quota_record.hpp) and the state of a standby (standby_record.hpp) are named in the same way, and count as lease changes.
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
// Subs of one revision end below this value; the name (main, record_sub_meta) belongs to the meta record
// (rocksdb/records.hpp).
inline constexpr std::uint32_t record_sub_meta = 0xffffffffU;
// Subs from here on belong to leases, users, roles and quotas.
inline constexpr std::uint32_t record_sub_lease = 0x80000000U;
// A record holds one key and value of a command (command_codec.hpp: command_bytes_max) and its own header.
inline constexpr std::size_t record_bytes_max = (11UL << 20) + 64;
// Of a key: what a million writes a second reach in 35 years. The index keeps a version in 50 bits.
inline constexpr std::int64_t version_max = (std::int64_t{1} << 50) - 1;
// The configuration in the meta record: 64 members with the longest names take 17 KiB.
inline constexpr std::size_t configuration_bytes_max = 64UL << 10;
// The newest format of the meta record, which is the format of the store.
inline constexpr std::uint8_t meta_version_max = 3;

// One change of one key: the revision of its transaction and its running number in it.
struct RecordId {
  Revision main = 0;  // > 0
  std::uint32_t sub = 0;
  auto operator<=>(const RecordId&) const = default;
};

[[nodiscard]] std::array<char, record_name_bytes> encode_name(RecordId id);
// `name` has record_name_bytes bytes.
[[nodiscard]] RecordId decode_name(std::string_view name);

// Points into the bytes that it was decoded from.
struct RecordView {
  bool tombstone = false;
  std::string_view key;
  Revision create_revision = 0;  // 0 in a tombstone, like version and lease
  std::int64_t version = 0;
  std::int64_t lease = 0;
  std::string_view value;
};

[[nodiscard]] std::string encode_record(const RecordView& record);
// Of the record and its name.
[[nodiscard]] constexpr std::size_t record_size_bytes(bool tombstone, std::size_t key_bytes, std::size_t value_bytes) {
  constexpr std::size_t kind_and_key_length = 1 + 4;
  constexpr std::size_t put_numbers = 3 * 8;
  return record_name_bytes + kind_and_key_length + key_bytes + (tombstone ? 0 : put_numbers + value_bytes);
}
// Errors: malformed for anything but the bytes of encode_record.
[[nodiscard]] base::Result<RecordView> decode_record(std::string_view bytes);
// For a record that this store has written. Throws StoreDamage; the caller tells the store.
[[nodiscard]] RecordView decode_own_record(std::string_view bytes);
[[nodiscard]] PairHead to_head(RecordId id, const RecordView& record);
[[nodiscard]] KeyValue to_key_value(RecordId id, const RecordView& record);

[[nodiscard]] std::string encode_record(const Lease& lease);
// Errors: malformed.
[[nodiscard]] base::Result<Lease> decode_lease(std::string_view bytes);

// What the store knows of its records as a whole. Always written in the same atomic group as they are.
struct StoreMeta {
  Index applied;                      // every log entry up to here is in the records
  Revision current = 1;               // revision of the newest write transaction; 1: none
  Revision compacted = -1;            // reads below are refused; -1: never compacted
  Revision compaction_finished = -1;  // records made obsolete by compactions up to here are gone
  base::SharedBytes configuration;    // of the cluster at `applied`, opaque here; empty: none was applied yet
  // Not in format 1, which is written as long as `level` is 0.
  Level level = 0;
  std::uint32_t lease_changes = 0;  // at revision `current`: the next lease record's number
  bool are_peers_closed = false;    // format 3 is written only while they are
  bool operator==(const StoreMeta&) const = default;

  void advance_revision(Revision revision) {
    if (revision != current) lease_changes = 0;
    current = revision;
  }
};

// A record that may follow `previous` in a store whose meta record is `meta`, decoded. Whatever comes from the disk or
// from another member passes here before it enters the index.
struct CheckedRecord {
  RecordView record;                         // of a key's record
  std::optional<Lease> lease;                // of a lease's record
  std::shared_ptr<const AuthRecord> auth{};  // of a user, a role or the settings of auth
  std::shared_ptr<const Quota> quota{};
  std::shared_ptr<const StandbyState> standby{};
  const char* problem = nullptr;  // what is wrong with it; null: nothing
};
[[nodiscard]] CheckedRecord check_record(const StoreMeta& meta, RecordId previous, RecordId id, std::string_view bytes);

[[nodiscard]] std::string encode_meta(const StoreMeta& meta);
// Format 2 appends u16 level and u32 lease_changes to format 1. Format 3 has the fields of format 2, and says that the
// cluster is closed.
// Errors: malformed, or unsupported_version for a store that a newer version wrote.
[[nodiscard]] base::Result<StoreMeta> decode_meta(std::string_view bytes);

}  // namespace whitewater::kv
