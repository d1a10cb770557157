#include "service/auth_service.hpp"

#include <utility>

#include "api/json/base64.hpp"
#include "auth/password.hpp"
#include "kv/command_codec.hpp"
#include "net/keys.hpp"

namespace whitewater::service {
namespace {

using api::AuthMethod;
using AuthChange = kv::ChangeAuth::Kind;

// Nothing for a method that changes nothing.
std::optional<AuthChange> change_of(AuthMethod method) {
  switch (method) {
    case AuthMethod::enable:
      return AuthChange::enable;
    case AuthMethod::disable:
      return AuthChange::disable;
    case AuthMethod::user_add:
      return AuthChange::add_user;
    case AuthMethod::user_delete:
      return AuthChange::delete_user;
    case AuthMethod::user_change_password:
      return AuthChange::change_password;
    case AuthMethod::user_grant_role:
      return AuthChange::grant_role;
    case AuthMethod::user_revoke_role:
      return AuthChange::revoke_role;
    case AuthMethod::role_add:
      return AuthChange::add_role;
    case AuthMethod::role_delete:
      return AuthChange::delete_role;
    case AuthMethod::role_grant_permission:
      return AuthChange::grant_permission;
    case AuthMethod::role_revoke_permission:
      return AuthChange::revoke_permission;
    default:
      return std::nullopt;
  }
}

std::vector<base::LogField> audit_fields(const kv::ChangeAuth& change) {
  const auto cut = [](std::string_view text) { return text.substr(0, kv::auth_name_bytes_max); };
  const auto access = static_cast<std::size_t>(change.permission.access);
  const bool has_access = change.kind == AuthChange::grant_permission && access < api::access_names.size();
  return {{"user", cut(change.user)},
          {"role", cut(change.role)},
          {"access", has_access ? api::access_names[access] : ""},
          {"key", cut(change.permission.key)},
          {"range_end", cut(change.permission.range_end)}};
}

boost::system::result<api::AuthResponse, api::Error> look_up(const kv::AuthTable& table,
                                                             const api::AuthRequest& request) {
  api::AuthResponse response;
  if (request.method == AuthMethod::user_get) {
    const kv::User* user = table.find_user(user_of(request));
    if (user == nullptr) return api::Error::user_not_found;
    response.roles.assign(user->roles.begin(), user->roles.end());
  } else if (request.method == AuthMethod::role_get) {
    const auto* entry = table.find_role(role_of(request));
    if (entry == nullptr) return api::Error::role_not_found;
    response.permissions = entry->role.permissions;
    if (entry->role.name == kv::root_name) response.permissions = {{kv::Access::read_write, "", std::string(1, '\0')}};
  } else if (request.method == AuthMethod::user_list) {
    for (const auto& [name, entry] : table.users()) response.users.push_back(name);
  } else if (request.method == AuthMethod::role_list) {
    for (const auto& [name, entry] : table.roles()) response.roles.push_back(name);
  } else {
    response.is_enabled = table.is_enabled();
    response.auth_revision = table.settings().revision;
  }
  return response;
}

}  // namespace

net::Awaitable<Answer<api::AuthResponse>> AuthService::call(api::AuthRequest request, CallContext* context) {
  Caller* caller = &context->caller;
  const std::string_view method = describe(request.method);
  if (const auto kind = change_of(request.method)) {
    if (auto refused = co_await host_.guard().admit(caller, administrator(method, Reach::cluster))) {
      co_return std::move(*refused);
    }
    co_return co_await change(*kind, std::move(request), caller);
  }
  const bool is_login = request.method == AuthMethod::authenticate;
  const auto refuse = [&](api::Status why) { return is_login ? to_be_repeated(std::move(why)) : why; };
  if (host_.replica() == nullptr) co_return refuse(refuse_without_replica(host_));
  if (const auto barrier = co_await host_.replica()->read_barrier(); !barrier)
    co_return refuse(api::to_status(barrier.error()));
  if (is_login) {
    auto answer = co_await log_in(request.name, std::move(request.password), context);
    if (!answer && table().is_enabled()) {
      host_.guard().note_refusal({.origin = caller->origin, .actor = {std::move(request.name)}}, method,
                                 answer.error());
    }
    co_return answer;
  }
  co_return co_await read(std::move(request), caller);
}

net::Awaitable<Answer<api::AuthResponse>> AuthService::log_in(std::string name, std::string password,
                                                              const CallContext* context) {
  if (host_.guard().waits_for_auth()) co_return refuse_before_auth();
  if (table().lacks_token_key()) {
    Caller self{.actor = {.is_member = true}};
    const auto keyed = co_await change(AuthChange::enable, {.method = AuthMethod::enable}, &self);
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
  const auth::JwtKey key = tokens.key(table().settings().token_key);
  if (!key.can_sign())
    co_return api::Status{api::GrpcCode::unknown, "auth: JWT verify-only mode: auth_token has no priv-key"};
  // The revision is from before the check: if the password is changed meanwhile, the token is void.
  const auth::Claims claims{user == nullptr ? "" : name, table().settings().revision,
                            host_.unix_seconds() + tokens.options().ttl_seconds};
  const auto work = [key, claims, password, hash = user == nullptr ? "" : user->password_hash, cost = bcrypt_cost_] {
    return auth::check_password(password, hash, cost) ? key.sign(claims) : std::string();
  };
  const auto& origin = context->caller.origin;
  auto token = co_await worker_.run(origin ? origin->address : "", context->deadline, work);
  if (!token) co_return to_be_repeated(api::to_status(api::Error::too_many_requests));
  if (token->empty()) co_return api::to_status(api::Error::authentication_failed);
  co_return Reply<api::AuthResponse>{make_header(host_), {.token = std::move(*token)}};
}

net::Awaitable<Answer<api::AuthResponse>> AuthService::read(api::AuthRequest request, Caller* caller) {
  const auto is_own = [&](const kv::Rights& rights) {
    if (request.method == AuthMethod::user_get) return rights.is_user(user_of(request));
    return request.method == AuthMethod::role_get && rights.has_role(role_of(request));
  };
  if (request.method == AuthMethod::status) {
    // As in etcd, a client may ask whether it needs a user.
    if (host_.guard().waits_for_auth()) co_return refuse_before_auth();
  } else if (auto refused = co_await host_.guard().admit(caller, {describe(request.method), is_own, false})) {
    co_return std::move(*refused);
  }
  auto found = look_up(table(), request);
  if (!found) co_return api::to_status(found.error());
  co_return Reply<api::AuthResponse>{make_header(host_), std::move(*found)};
}

net::Awaitable<AuthService::Hash> AuthService::hash_of(const api::AuthRequest* request) {
  if (request->method == AuthMethod::user_add && request->has_no_password) co_return std::string();
  if (request->password.empty() && !request->hashed_password.empty()) {
    std::string hash;
    if (api::decode_base64(request->hashed_password, hash) && auth::is_password_hash(hash)) co_return hash;
    co_return api::Status{api::GrpcCode::invalid_argument, "etcdserver: hashedPassword is not a bcrypt hash in base64"};
  }
  // As in etcd, a change to no password locks the user out: no password has this hash.
  if (request->password.empty() && request->method == AuthMethod::user_change_password) co_return std::string("*");
  if (!auth::is_usable_password(request->password)) {
    co_return api::Status{api::GrpcCode::invalid_argument,
                          "etcdserver: a password has at most 72 bytes, and no zero byte"};
  }
  auto hash =
      co_await worker_.run("administrators", {}, std::bind_front(auth::hash_password, request->password, bcrypt_cost_));
  if (!hash) co_return to_be_repeated(api::to_status(api::Error::too_many_requests));
  co_return std::move(*hash);
}

net::Awaitable<Answer<api::AuthResponse>> AuthService::change(AuthChange kind, api::AuthRequest request,
                                                              Caller* caller) {
  kv::ChangeAuth command{.kind = kind, .user = user_of(request), .role = role_of(request)};
  if (kind == AuthChange::grant_permission && !request.permission)
    co_return api::to_status(api::Error::permission_not_given);
  if (kind == AuthChange::grant_permission) command.permission = *request.permission;
  if (kind == AuthChange::revoke_permission) command.permission = {kv::Access::read, request.key, request.range_end};
  if (kind == AuthChange::enable || kind == AuthChange::enable_with_root) command.token_key = net::random_secret();
  if (host_.replica()->store().level() < kv::level_users) {
    // The level ends the way back to earlier versions. A change that has no effect on an empty table is not worth that.
    kv::AuthTable trial;
    const auto refused = trial.apply(command, [](kv::RecordId, const std::string&) { return kv::RecordId(); });
    if (refused) co_return api::to_status(*refused);
    if (kind == AuthChange::disable) co_return Reply<api::AuthResponse>{make_header(host_), {}};
    if (const auto raised = co_await host_.raise_level("users and roles"); !raised) co_return raised.error();
  }
  if (kind == AuthChange::add_user || kind == AuthChange::change_password || kind == AuthChange::enable_with_root) {
    Hash hash = co_await hash_of(&request);
    if (!hash) co_return hash.error();
    command.password_hash = std::move(*hash);
  }
  Audit audit(host_.guard(), *caller, describe(request.method), audit_fields(command));
  const WriteOutcome outcome = co_await host_.replica()->write(net::now(), kv::encode_command(command, caller->actor));
  const Guard::Refusal refusal = refusal_in(outcome);
  audit.set_outcome(refusal);
  if (refusal) co_return *refusal;
  co_return Reply<api::AuthResponse>{make_header(host_, std::get<kv::Done>(*outcome.response).header_revision), {}};
}

net::Awaitable<Guard::Refusal> AuthService::enable_with_root(std::string password) {
  if (const auto barrier = co_await host_.replica()->read_barrier(); !barrier)
    co_return api::to_status(barrier.error());
  if (table().was_ever_enabled()) co_return std::nullopt;
  Caller self{.actor = {.is_member = true}};
  api::AuthRequest request{
      .method = AuthMethod::enable, .name = std::string(kv::root_name), .password = std::move(password)};
  const auto changed = co_await change(AuthChange::enable_with_root, std::move(request), &self);
  if (changed || table().was_ever_enabled()) co_return std::nullopt;  // another member may have been first
  co_return changed.error();
}

}  // namespace whitewater::service
