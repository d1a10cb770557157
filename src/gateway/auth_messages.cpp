// The messages of Auth.
#include "api/proto/auth.pb.h"
#include "gateway/grpc_messages.hpp"
#include "gateway/message_parts.hpp"

namespace whitewater::gateway {
namespace {

template <class Message>
bool decode_auth(std::string_view bytes, api::AuthRequest& request) {
  Message from;
  if (!parse_message(bytes, from)) return false;
  if constexpr (requires { from.name(); }) request.name = from.name();
  if constexpr (requires { from.user(); }) request.user = from.user();
  if constexpr (requires { from.role(); }) request.role = from.role();
  if constexpr (requires { from.password(); }) request.password = from.password();
  if constexpr (requires { from.hashedpassword(); }) request.hashed_password = from.hashedpassword();
  if constexpr (requires { from.options(); }) request.has_no_password = from.options().no_password();
  if constexpr (requires { from.key(); }) request.key = from.key();
  if constexpr (requires { from.range_end(); }) request.range_end = from.range_end();
  if constexpr (requires { from.perm(); }) {
    const etcdserverpb::Permission& perm = from.perm();
    if (from.has_perm()) request.permission = {static_cast<kv::Access>(perm.permtype()), perm.key(), perm.range_end()};
  }
  return true;
}

}  // namespace

bool decode_message(std::string_view bytes, api::AuthRequest& request) {
  using enum api::AuthMethod;
  switch (request.method) {
    case authenticate:
      return decode_auth<etcdserverpb::AuthenticateRequest>(bytes, request);
    case user_add:
      return decode_auth<etcdserverpb::AuthUserAddRequest>(bytes, request);
    case user_get:
      return decode_auth<etcdserverpb::AuthUserGetRequest>(bytes, request);
    case user_delete:
      return decode_auth<etcdserverpb::AuthUserDeleteRequest>(bytes, request);
    case user_change_password:
      return decode_auth<etcdserverpb::AuthUserChangePasswordRequest>(bytes, request);
    case user_grant_role:
      return decode_auth<etcdserverpb::AuthUserGrantRoleRequest>(bytes, request);
    case user_revoke_role:
      return decode_auth<etcdserverpb::AuthUserRevokeRoleRequest>(bytes, request);
    case role_add:
      return decode_auth<etcdserverpb::AuthRoleAddRequest>(bytes, request);
    case role_get:
      return decode_auth<etcdserverpb::AuthRoleGetRequest>(bytes, request);
    case role_delete:
      return decode_auth<etcdserverpb::AuthRoleDeleteRequest>(bytes, request);
    case role_grant_permission:
      return decode_auth<etcdserverpb::AuthRoleGrantPermissionRequest>(bytes, request);
    case role_revoke_permission:
      return decode_auth<etcdserverpb::AuthRoleRevokePermissionRequest>(bytes, request);
    case enable:
    case disable:
    case status:
    case user_list:
    case role_list:
      break;
  }
  return decode_auth<etcdserverpb::AuthEmptyRequest>(bytes, request);
}

// Empty fields take no bytes, and a response fills those of one method alone. So the messages one after the other are
// that method's.
void append_message(const api::ResponseHeader& header, const api::AuthResponse& response, std::string& out) {
  etcdserverpb::AuthStatusResponse status;
  set_header(header, header.revision, *status.mutable_header());
  status.set_enabled(response.is_enabled);
  status.set_authrevision(response.auth_revision);
  status.AppendToString(&out);

  etcdserverpb::AuthenticateResponse login;
  login.set_token(response.token);
  login.AppendToString(&out);

  etcdserverpb::AuthUserListResponse users;
  for (const std::string& user : response.users) users.add_users(user);
  users.AppendToString(&out);

  etcdserverpb::AuthRoleListResponse roles;
  for (const std::string& role : response.roles) roles.add_roles(role);
  roles.AppendToString(&out);

  etcdserverpb::AuthRoleGetResponse permissions;
  for (const auto& [access, key, range_end] : response.permissions) {
    etcdserverpb::Permission& perm = *permissions.add_perm();
    perm.set_permtype(static_cast<etcdserverpb::Permission::Type>(access));
    perm.set_key(key);
    perm.set_range_end(range_end);
  }
  permissions.AppendToString(&out);
}

}  // namespace whitewater::gateway
