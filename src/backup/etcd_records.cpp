#include "backup/etcd_records.hpp"

#include <algorithm>

#include "base/big_endian.hpp"
#include "base/codec.hpp"
#include "base/protobuf.hpp"
#include "kv/leases.hpp"
#include "kv/quota_record.hpp"

namespace whitewater::backup {
namespace {

constexpr std::size_t number_bytes = 8;
constexpr std::size_t revision_bytes = 2 * number_bytes + 1;
constexpr char tombstone_mark = 't';
constexpr std::uint64_t alarm_kind_corrupt = 2;

std::int64_t signed_of(const base::WireField& field) { return static_cast<std::int64_t>(field.integer); }

}  // namespace

std::optional<std::uint64_t> from_big_endian(std::string_view bytes) {
  if (bytes.size() != number_bytes) return std::nullopt;
  return base::get_big_endian<std::uint64_t>(bytes);
}

std::string encode_revision(kv::RecordId id, bool is_tombstone) {
  std::string bytes = base::to_big_endian(static_cast<std::uint64_t>(id.main)) + '_' + base::to_big_endian(id.sub);
  if (is_tombstone) bytes += tombstone_mark;
  return bytes;
}

std::optional<kv::RecordId> decode_revision(std::string_view bytes) {
  if (bytes.size() == revision_bytes + 1 && bytes.back() == tombstone_mark) bytes.remove_suffix(1);
  if (bytes.size() != revision_bytes || bytes[number_bytes] != '_') return std::nullopt;
  const std::uint64_t main = from_big_endian(bytes.substr(0, number_bytes)).value_or(0);
  const std::uint64_t sub = from_big_endian(bytes.substr(number_bytes + 1)).value_or(0);
  if (main > static_cast<std::uint64_t>(revision_max) || sub >= kv::record_sub_lease) return std::nullopt;
  return kv::RecordId{static_cast<kv::Revision>(main), static_cast<std::uint32_t>(sub)};
}

void encode_key_value(kv::RecordId id, const kv::RecordView& record, std::string& out) {
  out.clear();
  base::append_field(out, 1, record.key);
  if (record.tombstone) return;
  base::append_field(out, 2, record.create_revision);
  base::append_field(out, 3, id.main);
  base::append_field(out, 4, record.version);
  if (!record.value.empty()) base::append_field(out, 5, record.value);
  base::append_field(out, 6, record.lease);
}

std::optional<kv::RecordView> decode_key_value(std::string_view name, std::string_view value) {
  const auto id = decode_revision(name);
  kv::RecordView record;
  kv::Revision mod_revision = 0;
  const bool is_message = base::for_each_field(value, [&](const base::WireField& field) {
    if (field.number == 1) record.key = field.bytes;
    if (field.number == 2) record.create_revision = signed_of(field);
    if (field.number == 3) mod_revision = signed_of(field);
    if (field.number == 4) record.version = signed_of(field);
    if (field.number == 5) record.value = field.bytes;
    if (field.number == 6) record.lease = signed_of(field);
  });
  if (!id || id->main == 0 || !is_message) return std::nullopt;
  if (value.empty()) return record;
  if (record.key.empty()) return std::nullopt;
  if (name.size() > revision_bytes) return kv::RecordView{.tombstone = true, .key = record.key, .value = {}};
  const bool is_put = mod_revision == id->main && record.create_revision > 0 && record.create_revision <= id->main &&
                      record.version > 0 && record.version <= revision_max;
  return is_put ? std::optional(record) : std::nullopt;
}

std::optional<std::uint64_t> decode_corrupt_alarm(std::string_view key) {
  std::uint64_t member = 0;
  std::uint64_t kind = 0;
  const bool is_message = base::for_each_field(key, [&](const base::WireField& field) {
    if (field.number == 1) member = field.integer;
    if (field.number == 2) kind = field.integer;
  });
  return is_message && kind == alarm_kind_corrupt ? std::optional(member) : std::nullopt;
}

std::string encode_etcd_lease(const kv::Lease& lease) {
  std::string out;
  base::append_field(out, 1, lease.id);
  base::append_field(out, 2, lease.ttl_seconds);
  return out;
}

std::optional<kv::Lease> decode_etcd_lease(std::string_view value) {
  kv::Lease lease;
  const bool is_message = base::for_each_field(value, [&](const base::WireField& field) {
    if (field.number == 1) lease.id = signed_of(field);
    if (field.number == 2) lease.ttl_seconds = signed_of(field);
  });
  if (!is_message || lease.id == 0 || lease.ttl_seconds <= 0 || lease.ttl_seconds > kv::ttl_seconds_max)
    return std::nullopt;
  return lease;
}

std::string encode_etcd_user(const kv::User& user) {
  std::string out;
  base::append_field(out, 1, user.name);
  if (!user.password_hash.empty()) base::append_field(out, 2, user.password_hash);
  for (const std::string& role : user.roles) base::append_field(out, 3, role);
  std::string options;
  base::append_field(options, 1, user.password_hash.empty() ? 1 : 0);
  base::append_field(out, 4, options);
  return out;
}

std::optional<kv::User> decode_etcd_user(std::string_view value) {
  kv::User user;
  std::string_view options;
  bool has_no_password = false;
  const auto read_user = [&](const base::WireField& field) {
    if (field.number == 1) user.name = field.bytes;
    if (field.number == 2) user.password_hash = field.bytes;
    if (field.number == 3) user.roles.emplace(field.bytes);
    if (field.number == 4) options = field.bytes;
  };
  const auto read_options = [&](const base::WireField& field) {
    if (field.number == 1) has_no_password = field.integer != 0;
  };
  if (!base::for_each_field(value, read_user) || !base::for_each_field(options, read_options) || user.name.empty())
    return std::nullopt;
  // Whitewater treats an empty hash as etcd's no-password option, which forbids setting a password later. An etcd user
  // may have an empty hash without that option. Store "*" in that case: it matches no password, but a password can
  // still be set.
  if (has_no_password) user.password_hash.clear();
  if (!has_no_password && user.password_hash.empty()) user.password_hash = "*";
  return user;
}

std::string encode_etcd_role(const kv::Role& role) {
  std::string out;
  base::append_field(out, 1, role.name);
  for (const kv::Permission& permission : role.permissions) {
    std::string one;
    base::append_field(one, 1, static_cast<std::int64_t>(permission.access));
    if (!permission.key.empty()) base::append_field(one, 2, permission.key);
    if (!permission.range_end.empty()) base::append_field(one, 3, permission.range_end);
    base::append_field(out, 2, one);
  }
  return out;
}

std::optional<kv::Role> decode_etcd_role(std::string_view value) {
  kv::Role role;
  bool is_whole = true;
  const auto read_permission = [&](const base::WireField& field) {
    kv::Permission& permission = role.permissions.back();
    if (field.number == 1 && field.integer > static_cast<std::uint64_t>(kv::Access::read_write)) is_whole = false;
    if (field.number == 1) permission.access = static_cast<kv::Access>(field.integer);
    if (field.number == 2) permission.key = field.bytes;
    if (field.number == 3) permission.range_end = field.bytes;
  };
  const auto read_role = [&](const base::WireField& field) {
    if (field.number == 1) role.name = field.bytes;
    if (field.number != 2) return;
    role.permissions.push_back({kv::Access::read, {}, {}});
    if (!base::for_each_field(field.bytes, read_permission)) is_whole = false;
  };
  if (!base::for_each_field(value, read_role) || !is_whole || role.name.empty()) return std::nullopt;
  const auto key = &kv::Permission::key;
  if (!std::ranges::is_sorted(role.permissions, {}, key)) std::ranges::sort(role.permissions, {}, key);
  return role;
}

std::string encode_quotas(const Quotas& quotas) {
  std::string out;
  for (const auto& [prefix, quota] : quotas) base::ByteWriter(out).blob(kv::encode_quota(quota));
  return out;
}

std::optional<Quotas> decode_quotas(std::string_view value) {
  Quotas quotas;
  for (base::ByteReader reader(value); !reader.at_end();) {
    const auto quota = kv::decode_quota(reader.blob(kv::quota_record_bytes_max));
    if (!quota || quotas.size() == kv::Quota::count_max) return std::nullopt;
    quotas.insert_or_assign(quota->prefix, *quota);
  }
  return quotas;
}

}  // namespace whitewater::backup
