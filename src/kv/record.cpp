#include "kv/record.hpp"

#include "base/assert.hpp"
#include "base/big_endian.hpp"
#include "base/codec.hpp"
#include "kv/damage.hpp"
#include "kv/quota_record.hpp"
#include "kv/standby_record.hpp"

namespace whitewater::kv {
namespace {

enum class RecordKind : std::uint8_t { put = 1, tombstone = 2, lease = 3 };

constexpr std::uint8_t meta_version_without_level = 1;
constexpr std::uint8_t meta_version = 2;
constexpr std::uint8_t meta_version_closed = 3;

}  // namespace

std::array<char, record_name_bytes> encode_name(RecordId id) {
  WW_ASSERT(id.main > 0);
  std::array<char, record_name_bytes> out{};
  base::put_big_endian(out.data(), static_cast<std::uint64_t>(id.main));
  base::put_big_endian(out.data() + sizeof(std::uint64_t), id.sub);
  return out;
}

RecordId decode_name(std::string_view name) {
  WW_ASSERT(name.size() == record_name_bytes);
  return {static_cast<Revision>(base::get_big_endian<std::uint64_t>(name.substr(0, 8))),
          base::get_big_endian<std::uint32_t>(name.substr(8))};
}

std::string encode_record(const RecordView& record) {
  std::string out;
  out.reserve(32 + record.key.size() + record.value.size());
  base::ByteWriter writer(out);
  writer.u8(static_cast<std::uint8_t>(record.tombstone ? RecordKind::tombstone : RecordKind::put));
  if (!record.tombstone) {
    writer.u64(static_cast<std::uint64_t>(record.create_revision));
    writer.u64(static_cast<std::uint64_t>(record.version));
    writer.u64(static_cast<std::uint64_t>(record.lease));
  }
  writer.blob(record.key);
  if (!record.tombstone) writer.bytes(record.value);
  return out;
}

base::Result<RecordView> decode_record(std::string_view bytes) {
  base::ByteReader reader(bytes);
  RecordView record;
  const auto kind = static_cast<RecordKind>(reader.u8());
  if (kind != RecordKind::put && kind != RecordKind::tombstone) return base::Errc::malformed;
  record.tombstone = kind == RecordKind::tombstone;
  if (!record.tombstone) {
    record.create_revision = static_cast<Revision>(reader.u64());
    record.version = static_cast<std::int64_t>(reader.u64());
    record.lease = static_cast<std::int64_t>(reader.u64());
    if (record.create_revision <= 0 || record.version <= 0) return base::Errc::malformed;
  }
  record.key = reader.blob(key_bytes_max);
  if (!record.tombstone) record.value = reader.bytes(reader.remaining_bytes());
  if (!reader.at_end()) return base::Errc::malformed;
  return record;
}

std::string encode_record(const Lease& lease) {
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(static_cast<std::uint8_t>(RecordKind::lease));
  writer.u64(static_cast<std::uint64_t>(lease.id));
  writer.u64(static_cast<std::uint64_t>(lease.ttl_seconds));
  writer.u64(static_cast<std::uint64_t>(lease.remaining_seconds));
  writer.u64(lease.mark);
  return out;
}

base::Result<Lease> decode_lease(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const auto kind = static_cast<RecordKind>(reader.u8());
  Lease lease;
  lease.id = static_cast<LeaseId>(reader.u64());
  lease.ttl_seconds = static_cast<std::int64_t>(reader.u64());
  lease.remaining_seconds = static_cast<std::int64_t>(reader.u64());
  lease.mark = reader.u64();
  if (!reader.at_end() || kind != RecordKind::lease) return base::Errc::malformed;
  if (lease.id == 0 || lease.ttl_seconds <= 0) return base::Errc::malformed;
  if (lease.remaining_seconds < 0 || lease.remaining_seconds > lease.ttl_seconds) return base::Errc::malformed;
  return lease;
}

RecordView decode_own_record(std::string_view bytes) {
  const auto record = decode_record(bytes);
  if (!record) throw StoreDamage("a record of the store does not decode");
  return *record;
}

PairHead to_head(RecordId id, const RecordView& record) {
  return {record.key, record.create_revision, id.main, record.version, record.value.size(), record.lease};
}

KeyValue to_key_value(RecordId id, const RecordView& record) {
  return {.key = std::string(record.key),
          .create_revision = record.create_revision,
          .mod_revision = id.main,
          .version = record.version,
          .value = std::string(record.value),
          .lease = record.lease};
}

CheckedRecord check_record(const StoreMeta& meta, RecordId previous, RecordId id, std::string_view bytes) {
  const auto problem = [](const char* what) { return CheckedRecord{.record = {}, .lease = {}, .problem = what}; };
  if (meta.applied == Index()) return problem("records without a meta record");
  if (id.main <= 0 || id.sub == record_sub_meta) return problem("a record with a name that no record has");
  if (id <= previous) return problem("records out of order");
  if (id.main > meta.current) return problem("a record newer than the store's revision");
  if (id.sub >= record_sub_lease && is_auth_record(bytes)) {
    auto auth = decode_auth_record(bytes);
    if (!auth) return problem("a user or a role does not decode");
    if (meta.level < level_users) return problem("a user or a role from before there were any");
    return {.record = {}, .lease = {}, .auth = std::make_shared<AuthRecord>(std::move(*auth)), .problem = nullptr};
  }
  if (id.sub >= record_sub_lease && is_quota_record(bytes)) {
    auto quota = decode_quota(bytes);
    if (!quota) return problem("a quota does not decode");
    if (meta.level < level_quotas) return problem("a quota from before there were any");
    return {.record = {}, .lease = {}, .quota = std::make_shared<Quota>(std::move(*quota)), .problem = nullptr};
  }
  if (id.sub >= record_sub_lease && is_standby_record(bytes)) {
    auto standby = decode_standby(bytes);
    if (!standby) return problem("the state of a standby does not decode");
    if (meta.level < level_standby) return problem("the state of a standby from before there were any");
    return {.record = {}, .lease = {}, .standby = std::make_shared<StandbyState>(std::move(*standby))};
  }
  if (id.sub >= record_sub_lease) {
    const auto lease = decode_lease(bytes);
    if (!lease) return problem("a lease does not decode");
    if (meta.level < level_leases) return problem("a lease from before there were any");
    return {.record = {}, .lease = *lease, .problem = nullptr};
  }
  const auto record = decode_record(bytes);
  if (!record) return problem("a record does not decode");
  if (record->create_revision > id.main) return problem("a record created after it was changed");
  if (record->version > version_max) return problem("a version that no key can reach");
  if (record->value.size() > record_bytes_max) return problem("a value that is too large");
  return {.record = *record, .lease = {}, .problem = nullptr};
}

std::string encode_meta(const StoreMeta& meta) {
  std::string out;
  base::ByteWriter writer(out);
  std::uint8_t version = meta.level == 0 ? meta_version_without_level : meta_version;
  if (meta.are_peers_closed) version = meta_version_closed;
  writer.u8(version);
  writer.u64(meta.applied.value);
  writer.u64(static_cast<std::uint64_t>(meta.current));
  writer.u64(static_cast<std::uint64_t>(meta.compacted));
  writer.u64(static_cast<std::uint64_t>(meta.compaction_finished));
  writer.blob(meta.configuration.view());
  if (version == meta_version_without_level) return out;
  writer.u16(meta.level);
  writer.u32(meta.lease_changes);
  return out;
}

base::Result<StoreMeta> decode_meta(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const auto version = reader.u8();
  if (reader.ok() && (version < meta_version_without_level || version > meta_version_max)) {
    return base::Errc::unsupported_version;
  }
  StoreMeta meta;
  meta.applied = Index(reader.u64());
  meta.current = static_cast<Revision>(reader.u64());
  meta.compacted = static_cast<Revision>(reader.u64());
  meta.compaction_finished = static_cast<Revision>(reader.u64());
  meta.configuration = base::SharedBytes(std::string(reader.blob(configuration_bytes_max)));
  meta.are_peers_closed = version == meta_version_closed;
  if (version >= meta_version) {
    meta.level = reader.u16();
    meta.lease_changes = reader.u32();
    if (reader.ok() && meta.level > level_max) return base::Errc::unsupported_version;
    if (meta.level == 0 && !meta.are_peers_closed) return base::Errc::malformed;
  }
  if (!reader.at_end()) return base::Errc::malformed;
  if (meta.current < 1 || meta.compacted > meta.current) return base::Errc::malformed;
  if (meta.compaction_finished > meta.compacted) return base::Errc::malformed;
  return meta;
}

}  // namespace whitewater::kv
