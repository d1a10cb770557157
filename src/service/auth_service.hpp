// AuthService implements etcd's Auth service. Changes to users and roles go through the Raft log, which holds only the
// hash of a password and never the password itself. A login is a read. kv::AuthTable implements the rules for users and
// roles. Services owns this object, and it runs on the replica's thread.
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
  // Checks the password and issues a token that is valid only for the cluster's web page (Guard::is_viewer). This login
  // works without a leader.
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

  // Creates the user root and enables auth, unless auth has ever been enabled before. The caller must ensure that the
  // replica exists and that `password` is a valid password.
  net::Awaitable<Guard::Refusal> enable_with_root(std::string password);

 private:
  struct Password {
    std::string plain;
    std::string hashed;  // The bcrypt hash of the password, encoded in base64.
  };
  struct Wish {
    std::string_view call;  // The name of the API method, for the audit log.
    kv::ChangeAuth command;
    // The password whose hash is put into `command`, if the change sets a password.
    std::optional<Password> password{};
    bool lacks_permission = false;  // True if a RoleGrantPermission request contains no permission.
  };
  using Hash = boost::system::result<std::string, api::Status>;

  enum class TokenUse : std::uint8_t { api, viewer };

  // Calls issue_token(), and records a failed login with the Guard if auth is enabled.
  Call<pb::AuthenticateResponse> log_in(std::string name, std::string password, TokenUse use,
                                        const CallContext* context);
  Call<pb::AuthenticateResponse> issue_token(std::string name, std::string password, TokenUse use,
                                             const CallContext* context);
  // Waits for a read barrier, and then checks that the caller may read users or roles. An administrator may read all of
  // them. Any other user is admitted only if `is_own` returns true for that user's rights.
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
