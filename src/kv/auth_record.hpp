// This file encodes users, roles and the auth settings as records of the store. These records get their ids in the same
// way as lease records (record.hpp). The rules for changing them are in AuthTable.
//
// A record starts with a u8 kind. The fields that follow depend on the kind:
//   4 settings  u8 enabled, u64 revision, blob token key
//   5 user      blob name, blob password hash, u64 revision of the password, { blob role } to the end
//   6 role      blob name, { u8 access, blob key, blob range end } to the end
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/error.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

inline constexpr std::size_t auth_record_bytes_max = 1UL << 20;

struct AuthSettings {
  bool is_enabled = false;
  std::uint64_t revision = 1;  // The auth revision, which grows with each change, as in etcd.
  // The secret key for auth tokens. A new key is set each time auth is enabled. It is empty if auth was never enabled,
  // or if the store was restored from a backup.
  std::string token_key;
};

struct User {
  std::string name;
  std::string password_hash{};  // If the hash is empty, the user cannot log in with a password.
  // The auth revision at which the password was set. Tokens issued before that revision are invalid.
  std::uint64_t password_revision = 0;
  std::set<std::string, std::less<>> roles{};
};

struct Role {
  std::string name;
  std::vector<Permission> permissions{};  // The permissions are sorted by key.
};

using AuthRecord = std::variant<AuthSettings, User, Role>;

[[nodiscard]] bool is_auth_record(std::string_view bytes);
[[nodiscard]] std::string encode_auth_record(const AuthRecord& record);
// Fails with Errc::malformed if `bytes` is not a valid auth record.
[[nodiscard]] base::Result<AuthRecord> decode_auth_record(std::string_view bytes);

}  // namespace whitewater::kv
