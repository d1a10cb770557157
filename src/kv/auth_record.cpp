#include "kv/auth_record.hpp"

#include <algorithm>

#include "base/codec.hpp"

namespace whitewater::kv {
namespace {

// The first byte of an encoded AuthRecord. The enumerators must be in the same order as the alternatives of that
// variant.
enum class AuthKind : std::uint8_t { settings = 4, user = 5, role = 6 };

base::Result<AuthRecord> read_settings(base::ByteReader& reader) {
  AuthSettings settings;
  const std::uint8_t is_enabled = reader.u8();
  settings.is_enabled = is_enabled == 1;
  settings.revision = reader.u64();
  settings.token_key = reader.blob(auth_record_bytes_max);
  if (!reader.at_end() || is_enabled > 1) return base::Errc::malformed;
  return AuthRecord(std::move(settings));
}

base::Result<AuthRecord> read_user(base::ByteReader& reader) {
  User user{std::string(reader.blob(auth_name_bytes_max))};
  user.password_hash = reader.blob(auth_record_bytes_max);
  user.password_revision = reader.u64();
  while (reader.ok() && !reader.at_end()) user.roles.emplace(reader.blob(auth_name_bytes_max));
  if (!reader.ok()) return base::Errc::malformed;
  return AuthRecord(std::move(user));
}

base::Result<AuthRecord> read_role(base::ByteReader& reader) {
  Role role{std::string(reader.blob(auth_name_bytes_max))};
  while (reader.ok() && !reader.at_end()) {
    Permission& permission = role.permissions.emplace_back();
    permission.access = static_cast<Access>(reader.u8());
    permission.key = reader.blob(auth_record_bytes_max);
    permission.range_end = reader.blob(auth_record_bytes_max);
    if (permission.access > Access::read_write) return base::Errc::malformed;
  }
  if (!reader.ok() || !std::ranges::is_sorted(role.permissions, {}, &Permission::key)) return base::Errc::malformed;
  return AuthRecord(std::move(role));
}

}  // namespace

bool is_auth_record(std::string_view bytes) {
  const auto kind = static_cast<AuthKind>(base::ByteReader(bytes).u8());
  return kind >= AuthKind::settings && kind <= AuthKind::role;
}

std::string encode_auth_record(const AuthRecord& record) {
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(static_cast<std::uint8_t>(static_cast<std::size_t>(AuthKind::settings) + record.index()));
  if (const auto* settings = std::get_if<AuthSettings>(&record)) {
    writer.u8(settings->is_enabled ? 1 : 0);
    writer.u64(settings->revision);
    writer.blob(settings->token_key);
  }
  if (const auto* user = std::get_if<User>(&record)) {
    writer.blob(user->name);
    writer.blob(user->password_hash);
    writer.u64(user->password_revision);
    for (const std::string& role : user->roles) writer.blob(role);
  }
  if (const auto* role = std::get_if<Role>(&record)) {
    writer.blob(role->name);
    for (const Permission& permission : role->permissions) {
      writer.u8(static_cast<std::uint8_t>(permission.access));
      writer.blob(permission.key);
      writer.blob(permission.range_end);
    }
  }
  return out;
}

base::Result<AuthRecord> decode_auth_record(std::string_view bytes) {
  base::ByteReader reader(bytes);
  switch (static_cast<AuthKind>(reader.u8())) {
    case AuthKind::settings:
      return read_settings(reader);
    case AuthKind::user:
      return read_user(reader);
    case AuthKind::role:
      return read_role(reader);
  }
  return base::Errc::malformed;
}

}  // namespace whitewater::kv
