// AuthService: etcd's service Auth. Changes go through the log, with the hash of a password and never the password; a
// login is a read. Owned by the server; reactor thread. The rules of users and roles are kv::AuthTable's.
#pragma once

#include "api/auth.hpp"
#include "service/guard.hpp"
#include "service/password_worker.hpp"

namespace whitewater::service {

inline constexpr std::string_view login_rpc = "/etcdserverpb.Auth/Authenticate";

class AuthService {
 public:
  AuthService(unsigned bcrypt_cost, Host& host) : bcrypt_cost_(bcrypt_cost), host_(host) {}

  net::Awaitable<Answer<api::AuthResponse>> call(api::AuthRequest request, CallContext* context);
  // Makes the user root and enables auth, unless it has ever been enabled. There is a replica; `password` is usable.
  net::Awaitable<Guard::Refusal> enable_with_root(std::string password);

 private:
  using Hash = boost::system::result<std::string, api::Status>;

  net::Awaitable<Answer<api::AuthResponse>> log_in(std::string name, std::string password, const CallContext* context);
  net::Awaitable<Answer<api::AuthResponse>> read(api::AuthRequest request, Caller* caller);
  net::Awaitable<Answer<api::AuthResponse>> change(kv::ChangeAuth::Kind kind, api::AuthRequest request, Caller* caller);
  net::Awaitable<Hash> hash_of(const api::AuthRequest* request);
  [[nodiscard]] const kv::AuthTable& table() { return host_.replica()->store().auth(); }

  unsigned bcrypt_cost_;
  Host& host_;
  PasswordWorker worker_;
};

}  // namespace whitewater::service
