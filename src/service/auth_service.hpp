// AuthService: etcd's service Auth. Changes go through the log, with the hash of a password and never the password; a
// login is a read. Owned by Services; reactor thread. The rules of users and roles are kv::AuthTable's.
#pragma once

#include "api/proto/auth.pb.h"
#include "service/guard.hpp"
#include "service/messages.hpp"
#include "service/password_worker.hpp"

namespace whitewater::service {

class AuthService {
 public:
  template <class Response>
  using Call = net::Awaitable<Answer<Response>>;
  using Change = Call<pb::AuthEmptyResponse>;

  AuthService(unsigned bcrypt_cost, Host& host) : bcrypt_cost_(bcrypt_cost), host_(host) {}

  Call<pb::AuthenticateResponse> authenticate(pb::AuthenticateRequest request, CallContext* context);
  // For a token that opens the cluster page alone (Guard::is_viewer). It needs no leader.
  Call<pb::AuthenticateResponse> log_in_viewer(std::string name, std::string password, const CallContext* context);

  Call<pb::AuthStatusResponse> status(pb::AuthEmptyRequest request, CallContext* context);
  Call<pb::AuthUserGetResponse> user_get(pb::AuthUserGetRequest request, CallContext* context);
  Call<pb::AuthUserListResponse> user_list(pb::AuthEmptyRequest request, CallContext* context);
  Call<pb::AuthRoleGetResponse> role_get(pb::AuthRoleGetRequest request, CallContext* context);
  Call<pb::AuthRoleListResponse> role_list(pb::AuthEmptyRequest request, CallContext* context);

  Change enable(pb::AuthEmptyRequest request, CallContext* context);
  Change disable(pb::AuthEmptyRequest request, CallContext* context);
  Change user_add(pb::AuthUserAddRequest request, CallContext* context);
  Change user_delete(pb::AuthUserDeleteRequest request, CallContext* context);
  Change user_change_password(pb::AuthUserChangePasswordRequest request, CallContext* context);
  Change user_grant_role(pb::AuthUserGrantRoleRequest request, CallContext* context);
  Change user_revoke_role(pb::AuthUserRevokeRoleRequest request, CallContext* context);
  Change role_add(pb::AuthRoleAddRequest request, CallContext* context);
  Change role_delete(pb::AuthRoleDeleteRequest request, CallContext* context);
  Change role_grant_permission(pb::AuthRoleGrantPermissionRequest request, CallContext* context);
  Change role_revoke_permission(pb::AuthRoleRevokePermissionRequest request, CallContext* context);

  // Makes the user root and enables auth, unless it has ever been enabled. There is a replica; `password` is usable.
  net::Awaitable<Guard::Refusal> enable_with_root(std::string password);

 private:
  struct Password {
    std::string plain;
    std::string hashed;  // bcrypt's text in base64
  };
  struct Wish {
    std::string_view call;  // for the log
    kv::ChangeAuth command;
    std::optional<Password> password{};  // whose hash the command gets
    bool lacks_permission = false;       // the request names none to grant
  };
  using Hash = boost::system::result<std::string, api::Status>;

  enum class TokenUse : std::uint8_t { api, viewer };

  // Notes a refusal.
  Call<pb::AuthenticateResponse> log_in(std::string name, std::string password, TokenUse use,
                                        const CallContext* context);
  Call<pb::AuthenticateResponse> issue_token(std::string name, std::string password, TokenUse use,
                                             const CallContext* context);
  // Administrators may read everything, others what `is_own` allows.
  net::Awaitable<Guard::Refusal> admit_read(Caller* caller, std::string_view call,
                                            std::function<bool(const kv::Rights&)> is_own = {});
  Change change_by_administrator(Wish wish, CallContext* context);
  Change change(Wish wish, const Caller* caller);
  net::Awaitable<Hash> hash_of(Password password, kv::ChangeAuth::Kind kind);
  [[nodiscard]] const kv::AuthTable& table() { return host_.replica()->store().auth(); }

  unsigned bcrypt_cost_;
  Host& host_;
  PasswordWorker worker_;
};

}  // namespace whitewater::service
