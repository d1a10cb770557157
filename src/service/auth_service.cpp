#include "service/auth_service.hpp"

#include <utility>

#include "api/json/base64.hpp"
#include "auth/password.hpp"
#include "kv/command_codec.hpp"
#include "net/keys.hpp"

namespace whitewater::service {
namespace {

using AuthChange = kv::ChangeAuth::Kind;

std::vector<base::LogField> audit_fields(const kv::ChangeAuth& change) {
  const auto cut = [](std::string_view text) { return text.substr(0, kv::auth_name_bytes_max); };
  const auto access = static_cast<int>(change.permission.access);
  const bool has_access = change.kind == AuthChange::grant_permission && pb::Permission::Type_IsValid(access);
  return {{"user", cut(change.user)},
          {"role", cut(change.role)},
          {"access", has_access ? pb::Permission::Type_Name(access) : ""},
          {"key", cut(change.permission.key)},
          {"range_end", cut(change.permission.range_end)}};
}

}  // namespace

AuthService::Call<pb::AuthenticateResponse> AuthService::authenticate(pb::AuthenticateRequest request,
                                                                      CallContext* context) {
  if (auto refused = co_await host_.guard().wait_for_store()) co_return to_be_repeated(std::move(*refused));
  co_return co_await log_in(request.name(), request.password(), TokenUse::api, context);
}

AuthService::Call<pb::AuthenticateResponse> AuthService::log_in_viewer(std::string name, std::string password,
                                                                       const CallContext* context) {
  if (auto refused = host_.guard().refusal_of(calls::store)) co_return std::move(*refused);
  Guard::Refusal unconfirmed = api::to_status(api::Error::no_leader);
  if (host_.replica()->node().expects_leader()) unconfirmed = co_await host_.guard().wait_for_store();
  if (auto refused = host_.guard().refusal_of(calls::store)) co_return std::move(*refused);
  // Without a leader, this member's store may be stale. That is acceptable for checking a password, but not if the
  // store lacks a key for signing tokens, as after a restore. log_in() creates that key by proposing AuthEnable. If the
  // cluster has disabled auth in the meantime, the proposal would enable it again.
  if (unconfirmed && table().lacks_token_key()) co_return std::move(*unconfirmed);
  co_return co_await log_in(std::move(name), std::move(password), TokenUse::viewer, context);
}

AuthService::Call<pb::AuthenticateResponse> AuthService::log_in(std::string name, std::string password, TokenUse use,
                                                                const CallContext* context) {
  auto answer = co_await issue_token(name, std::move(password), use, context);
  if (!answer && table().is_enabled()) {
    host_.guard().note_refusal({.origin = context->caller.origin, .actor = {name}}, "Authenticate", answer.error());
  }
  co_return answer;
}

AuthService::Call<pb::AuthenticateResponse> AuthService::issue_token(std::string name, std::string password,
                                                                     TokenUse use, const CallContext* context) {
  if (auto refused = host_.guard().refusal_of(calls::login)) co_return std::move(*refused);
  if (table().lacks_token_key()) {
    Caller self{.actor = {.is_member = true}};
    const auto keyed = co_await change({"AuthEnable", {.kind = AuthChange::enable}}, &self);
    if (!keyed) co_return to_be_repeated(keyed.error());
  }
  if (!table().is_enabled()) co_return api::to_status(api::Error::auth_not_enabled);
  const kv::User* user = table().find_user(name);
  if (user != nullptr && user->password_hash.empty()) {
    co_return api::Status{api::GrpcCode::unknown,
                          "auth: authentication failed, password was given for no password user"};
  }
  if (!auth::is_usable_password(password)) co_return api::to_status(api::Error::authentication_failed);
  auth::Tokens& tokens = host_.guard().tokens();
  auth::JwtKey key = tokens.key(table().settings().token_key);
  if (!key.can_sign())
    co_return api::Status{api::GrpcCode::unknown, "auth: JWT verify-only mode: auth_token has no priv-key"};
  if (use == TokenUse::viewer) {
    if (table().lacks_token_key()) co_return refuse_before_auth();
    key = host_.guard().viewer_key();
  }
  // The token carries the auth revision from before the password check. If the password changes during the check, the
  // token is therefore invalid.
  const auth::Claims claims{user == nullptr ? "" : name, table().settings().revision,
                            host_.unix_seconds() + tokens.options().ttl_seconds};
  const auto work = [key, claims, password, hash = user == nullptr ? "" : user->password_hash, cost = bcrypt_cost_] {
    return auth::check_password(password, hash, cost) ? key.sign(claims) : std::string();
  };
  const auto& origin = context->caller.origin;
  auto token = co_await worker_.run(origin ? origin->address : "", context->deadline, work);
  if (!token) co_return to_be_repeated(api::to_status(api::Error::too_many_requests));
  if (token->empty()) co_return api::to_status(api::Error::authentication_failed);
  Reply<pb::AuthenticateResponse> reply{make_header(host_), {}};
  reply.response.set_token(std::move(*token));
  co_return reply;
}

net::Awaitable<Guard::Refusal> AuthService::admit_read(Caller* caller, std::string_view call,
                                                       std::function<bool(const kv::Rights&)> is_own) {
  if (auto refused = co_await host_.guard().wait_for_store()) co_return refused;
  const auto is_met = [&](const kv::Rights& rights) { return is_own && is_own(rights); };
  co_return co_await host_.guard().admit(caller, {call, is_met, false});
}

// As in etcd, AuthStatus needs no credentials, so that any client can find out whether it has to log in.
AuthService::Call<pb::AuthStatusResponse> AuthService::status(pb::AuthEmptyRequest /*request*/,
                                                              CallContext* /*context*/) {
  if (auto refused = co_await host_.guard().wait_for_store()) co_return std::move(*refused);
  if (auto refused = host_.guard().refusal_of(calls::login)) co_return std::move(*refused);
  Reply<pb::AuthStatusResponse> reply{make_header(host_), {}};
  reply.response.set_enabled(table().is_enabled());
  reply.response.set_authrevision(table().settings().revision);
  co_return reply;
}

AuthService::Call<pb::AuthUserGetResponse> AuthService::user_get(pb::AuthUserGetRequest request, CallContext* context) {
  const auto is_own = [&](const kv::Rights& rights) { return rights.is_user(request.name()); };
  if (auto refused = co_await admit_read(&context->caller, "UserGet", is_own)) co_return std::move(*refused);
  const kv::User* user = table().find_user(request.name());
  if (user == nullptr) co_return api::to_status(api::Error::user_not_found);
  Reply<pb::AuthUserGetResponse> reply{make_header(host_), {}};
  for (const std::string& role : user->roles) reply.response.add_roles(role);
  co_return reply;
}

AuthService::Call<pb::AuthUserListResponse> AuthService::user_list(pb::AuthEmptyRequest /*request*/,
                                                                   CallContext* context) {
  if (auto refused = co_await admit_read(&context->caller, "UserList")) co_return std::move(*refused);
  Reply<pb::AuthUserListResponse> reply{make_header(host_), {}};
  for (const auto& [name, entry] : table().users()) reply.response.add_users(name);
  co_return reply;
}

AuthService::Call<pb::AuthRoleGetResponse> AuthService::role_get(pb::AuthRoleGetRequest request, CallContext* context) {
  const auto is_own = [&](const kv::Rights& rights) { return rights.has_role(request.role()); };
  if (auto refused = co_await admit_read(&context->caller, "RoleGet", is_own)) co_return std::move(*refused);
  const auto* entry = table().find_role(request.role());
  if (entry == nullptr) co_return api::to_status(api::Error::role_not_found);
  const std::vector<kv::Permission> everything{{kv::Access::read_write, "", std::string(1, '\0')}};
  Reply<pb::AuthRoleGetResponse> reply{make_header(host_), {}};
  for (const kv::Permission& permission : entry->role.name == kv::root_name ? everything : entry->role.permissions) {
    pb::Permission& to = *reply.response.add_perm();
    to.set_permtype(static_cast<pb::Permission::Type>(permission.access));
    to.set_key(permission.key);
    to.set_range_end(permission.range_end);
  }
  co_return reply;
}

AuthService::Call<pb::AuthRoleListResponse> AuthService::role_list(pb::AuthEmptyRequest /*request*/,
                                                                   CallContext* context) {
  if (auto refused = co_await admit_read(&context->caller, "RoleList")) co_return std::move(*refused);
  Reply<pb::AuthRoleListResponse> reply{make_header(host_), {}};
  for (const auto& [name, entry] : table().roles()) reply.response.add_roles(name);
  co_return reply;
}

AuthService::Change AuthService::enable(pb::AuthEmptyRequest /*request*/, CallContext* context) {
  return change_by_administrator({"AuthEnable", {.kind = AuthChange::enable}}, context);
}

AuthService::Change AuthService::disable(pb::AuthEmptyRequest /*request*/, CallContext* context) {
  return change_by_administrator({"AuthDisable", {.kind = AuthChange::disable}}, context);
}

AuthService::Change AuthService::user_add(pb::AuthUserAddRequest request, CallContext* context) {
  Wish wish{"UserAdd", {.kind = AuthChange::add_user, .user = request.name()}};
  if (!request.options().no_password()) wish.password = Password{request.password(), request.hashedpassword()};
  return change_by_administrator(std::move(wish), context);
}

AuthService::Change AuthService::user_delete(pb::AuthUserDeleteRequest request, CallContext* context) {
  return change_by_administrator({"UserDelete", {.kind = AuthChange::delete_user, .user = request.name()}}, context);
}

AuthService::Change AuthService::user_change_password(pb::AuthUserChangePasswordRequest request, CallContext* context) {
  return change_by_administrator({"UserChangePassword",
                                  {.kind = AuthChange::change_password, .user = request.name()},
                                  Password{request.password(), request.hashedpassword()}},
                                 context);
}

AuthService::Change AuthService::user_grant_role(pb::AuthUserGrantRoleRequest request, CallContext* context) {
  return change_by_administrator(
      {"UserGrantRole", {.kind = AuthChange::grant_role, .user = request.user(), .role = request.role()}}, context);
}

AuthService::Change AuthService::user_revoke_role(pb::AuthUserRevokeRoleRequest request, CallContext* context) {
  return change_by_administrator(
      {"UserRevokeRole", {.kind = AuthChange::revoke_role, .user = request.name(), .role = request.role()}}, context);
}

AuthService::Change AuthService::role_add(pb::AuthRoleAddRequest request, CallContext* context) {
  return change_by_administrator({"RoleAdd", {.kind = AuthChange::add_role, .role = request.name()}}, context);
}

AuthService::Change AuthService::role_delete(pb::AuthRoleDeleteRequest request, CallContext* context) {
  return change_by_administrator({"RoleDelete", {.kind = AuthChange::delete_role, .role = request.role()}}, context);
}

AuthService::Change AuthService::role_grant_permission(pb::AuthRoleGrantPermissionRequest request,
                                                       CallContext* context) {
  const pb::Permission& wanted = request.perm();
  Wish wish{"RoleGrantPermission", {.kind = AuthChange::grant_permission, .role = request.name()}};
  wish.command.permission = {static_cast<kv::Access>(wanted.permtype()), wanted.key(), wanted.range_end()};
  wish.lacks_permission = !request.has_perm();
  return change_by_administrator(std::move(wish), context);
}

AuthService::Change AuthService::role_revoke_permission(pb::AuthRoleRevokePermissionRequest request,
                                                        CallContext* context) {
  Wish wish{"RoleRevokePermission", {.kind = AuthChange::revoke_permission, .role = request.role()}};
  wish.command.permission = {kv::Access::read, request.key(), request.range_end()};
  return change_by_administrator(std::move(wish), context);
}

AuthService::Change AuthService::change_by_administrator(Wish wish, CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator(wish.call, Reach::cluster))) {
    co_return std::move(*refused);
  }
  if (auto refused = host_.guard().refusal_of(calls::never_forwarded)) co_return std::move(*refused);
  if (wish.lacks_permission) co_return api::to_status(api::Error::permission_not_given);
  co_return co_await change(std::move(wish), &context->caller);
}

net::Awaitable<AuthService::Hash> AuthService::hash_of(Password password, AuthChange kind) {
  if (password.plain.empty() && !password.hashed.empty()) {
    std::string hash;
    if (api::decode_base64(password.hashed, hash) && auth::is_password_hash(hash)) co_return hash;
    co_return api::Status{api::GrpcCode::invalid_argument, "etcdserver: hashedPassword is not a bcrypt hash in base64"};
  }
  // As in etcd, changing the password to an empty one locks the user out. "*" is not a valid bcrypt hash, so it matches
  // no password.
  if (password.plain.empty() && kind == AuthChange::change_password) co_return std::string("*");
  if (!auth::is_usable_password(password.plain)) {
    co_return api::Status{api::GrpcCode::invalid_argument,
                          "etcdserver: a password has at most 72 bytes, and no zero byte"};
  }
  auto hash =
      co_await worker_.run("administrators", {}, std::bind_front(auth::hash_password, password.plain, bcrypt_cost_));
  if (!hash) co_return to_be_repeated(api::to_status(api::Error::too_many_requests));
  co_return std::move(*hash);
}

AuthService::Change AuthService::change(Wish wish, const Caller* caller) {
  kv::ChangeAuth& command = wish.command;
  const AuthChange kind = command.kind;
  if (kind == AuthChange::enable || kind == AuthChange::enable_with_root) command.token_key = net::random_secret();
  if (host_.replica()->store().level() < kv::level_users) {
    // Raising the cluster's feature level makes a rollback to an earlier version impossible. So try the change on an
    // empty auth table first, and do not raise the level for a change that would fail or have no effect.
    kv::AuthTable trial;
    const auto refused = trial.apply(command, [](kv::RecordId, const std::string&) { return kv::RecordId(); });
    if (refused) co_return api::to_status(*refused);
    if (kind == AuthChange::disable) co_return Reply<pb::AuthEmptyResponse>{make_header(host_), {}};
    if (auto lacking = co_await host_.require(base::Feature::users)) co_return std::move(*lacking);
  }
  if (wish.password) {
    Hash hash = co_await hash_of(std::move(*wish.password), kind);
    if (!hash) co_return hash.error();
    command.password_hash = std::move(*hash);
  }
  Audit audit(host_.guard(), *caller, wish.call, audit_fields(command));
  const WriteOutcome outcome = co_await host_.replica()->write(net::now(), kv::encode_command(command, caller->actor));
  const Guard::Refusal refusal = refusal_in(outcome);
  audit.set_outcome(refusal);
  if (refusal) co_return *refusal;
  co_return Reply<pb::AuthEmptyResponse>{make_header(host_, std::get<kv::Done>(*outcome.response).header_revision), {}};
}

net::Awaitable<Guard::Refusal> AuthService::enable_with_root(std::string password) {
  if (auto refused = co_await host_.guard().wait_for_store()) co_return refused;
  if (table().was_ever_enabled()) co_return std::nullopt;
  Caller self{.actor = {.is_member = true}};
  const kv::ChangeAuth command{.kind = AuthChange::enable_with_root, .user = std::string(kv::root_name)};
  const auto changed = co_await change({"AuthEnable", command, Password{std::move(password), {}}}, &self);
  // If the change failed but auth is enabled now, another member has enabled it first, which counts as success.
  if (changed || table().was_ever_enabled()) co_return std::nullopt;
  co_return changed.error();
}

}  // namespace whitewater::service
