// The messages of etcd's service Auth. Its 17 methods take and return a few names each, so they share one request and one
// response; a method leaves the fields empty that its message does not have. Pure values.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/types.hpp"

namespace whitewater::api {

enum class AuthMethod : std::uint8_t {
  enable,
  disable,
  status,
  authenticate,
  user_add,
  user_get,
  user_list,
  user_delete,
  user_change_password,
  user_grant_role,
  user_revoke_role,
  role_add,
  role_get,
  role_list,
  role_delete,
  role_grant_permission,
  role_revoke_permission
};
// Of "/etcdserverpb.Auth/UserAdd"; nothing for any other name.
[[nodiscard]] std::optional<AuthMethod> auth_method_of(std::string_view rpc);
// "UserAdd".
[[nodiscard]] std::string_view describe(AuthMethod method);

// By the numbers of kv::Access.
inline constexpr std::array<std::string_view, 3> access_names{"READ", "WRITE", "READWRITE"};

struct AuthRequest {
  AuthMethod method = AuthMethod::status;
  // etcd's fields. `name` is that of a user or of a role, depending on the method: ask user_of() and role_of().
  std::string name{};
  std::string user{};
  std::string role{};
  std::string password{};
  std::string hashed_password{};  // bcrypt's text in base64
  bool has_no_password = false;
  std::optional<kv::Permission> permission{};  // to grant
  std::string key{};                           // of the permission to revoke
  std::string range_end{};
};
[[nodiscard]] std::string user_of(const AuthRequest& request);
[[nodiscard]] std::string role_of(const AuthRequest& request);

struct AuthResponse {
  bool is_enabled = false;
  std::uint64_t auth_revision = 0;
  std::string token{};
  std::vector<std::string> users{};
  std::vector<std::string> roles{};
  std::vector<kv::Permission> permissions{};
};

}  // namespace whitewater::api
