#include "api/auth.hpp"

#include <algorithm>

#include "api/json_gateway.hpp"
#include "api/response_header_json.hpp"

namespace whitewater::api {
namespace {

// In the order of AuthMethod.
constexpr std::array<std::string_view, 17> auth_method_names{
    "AuthEnable", "AuthDisable",         "AuthStatus",          "Authenticate",   "UserAdd", "UserGet", "UserList",
    "UserDelete", "UserChangePassword",  "UserGrantRole",       "UserRevokeRole", "RoleAdd", "RoleGet", "RoleList",
    "RoleDelete", "RoleGrantPermission", "RoleRevokePermission"};

bool names_a_role(AuthMethod method) {
  return method == AuthMethod::role_add || method == AuthMethod::role_grant_permission;
}

void write_names(JsonWriter& json, std::string_view key, const std::vector<std::string>& names) {
  if (names.empty()) return;
  json.key(key).begin_array();
  for (const std::string& name : names) json.string(name);
  json.end_array();
}

}  // namespace

std::optional<AuthMethod> auth_method_of(std::string_view rpc) {
  constexpr std::string_view service = "/etcdserverpb.Auth/";
  if (!rpc.starts_with(service)) return std::nullopt;
  const auto found = std::ranges::find(auth_method_names, rpc.substr(service.size()));
  if (found == auth_method_names.end()) return std::nullopt;
  return static_cast<AuthMethod>(found - auth_method_names.begin());
}

std::string_view describe(AuthMethod method) { return auth_method_names.at(static_cast<std::size_t>(method)); }

std::string user_of(const AuthRequest& request) {
  if (names_a_role(request.method)) return {};
  return request.method == AuthMethod::user_grant_role ? request.user : request.name;
}

std::string role_of(const AuthRequest& request) { return names_a_role(request.method) ? request.name : request.role; }

std::string encode_response(const ResponseHeader& header, const AuthResponse& response) {
  return encode_short(header, [&](JsonWriter& json) {
    json.bool_field("enabled", response.is_enabled);
    json.uint64_field("authRevision", response.auth_revision);
    json.string_field("token", response.token);
    write_names(json, "users", response.users);
    write_names(json, "roles", response.roles);
    if (response.permissions.empty()) return;
    json.key("perm").begin_array();
    for (const auto& [access, key, range_end] : response.permissions) {
      json.begin_object();
      if (access != kv::Access::read) json.string_field("permType", access_names.at(static_cast<std::size_t>(access)));
      json.bytes_field("key", key);
      json.bytes_field("range_end", range_end);
      json.end_object();
    }
    json.end_array();
  });
}

}  // namespace whitewater::api
