// Users, roles and the settings of auth as records of the store. They are named as leases are (record.hpp). Pure
// encoding; the rules are AuthTable's.
//
// Bytes: u8 kind, then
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
  std::uint64_t revision = 1;  // grows with each change, as in etcd
  std::string token_key;       // new each time auth is enabled; empty: it never was, or the store was restored
};

struct User {
  std::string name;
  std::string password_hash{};          // empty: cannot log in
  std::uint64_t password_revision = 0;  // tokens from before it are void
  std::set<std::string, std::less<>> roles{};
};

struct Role {
  std::string name;
  std::vector<Permission> permissions{};  // by key
};

using AuthRecord = std::variant<AuthSettings, User, Role>;

[[nodiscard]] bool is_auth_record(std::string_view bytes);
[[nodiscard]] std::string encode_auth_record(const AuthRecord& record);
// Errors: malformed.
[[nodiscard]] base::Result<AuthRecord> decode_auth_record(std::string_view bytes);

}  // namespace whitewater::kv
