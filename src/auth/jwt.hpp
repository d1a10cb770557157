// JwtKey signs and verifies JSON Web Tokens (RFC 7519) that have the same claims as etcd's tokens. The algorithm is
// determined by the key, and never by the token's header. The object is immutable, so any thread may use it. It does
// not read a clock, so the caller must check the expiry.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

struct evp_pkey_st;

namespace whitewater::auth {

inline constexpr std::size_t token_bytes_max = 8192;

struct Claims {
  std::string user;
  std::uint64_t revision = 0;  // The revision of the auth data (users and roles) at the time of the login.
  std::int64_t expires_unix_s = 0;
  bool operator==(const Claims&) const = default;
};

class JwtKey {
 public:
  // Creates a key, or returns a message that describes the error. `method` is EdDSA, or one of HS, RS, PS and ES
  // followed by 256, 384 or 512. The keys are in PEM format, and one of them may be empty. For the HS methods,
  // `private_key` is the raw secret.
  [[nodiscard]] static boost::system::result<JwtKey, std::string> make(std::string method,
                                                                       const std::string& private_key,
                                                                       const std::string& public_key);
  [[nodiscard]] static JwtKey of_secret(const std::string& secret);

  // Returns false if only a public key was given. This member can then verify tokens, but another party must issue
  // them.
  [[nodiscard]] bool can_sign() const { return can_sign_; }
  [[nodiscard]] std::string sign(const Claims& claims) const;
  [[nodiscard]] std::optional<Claims> verify(std::string_view token) const;

 private:
  JwtKey() = default;
  [[nodiscard]] std::string signature_of(std::string_view text) const;
  [[nodiscard]] bool is_signature(std::string signature, std::string_view text) const;

  std::string method_;
  std::shared_ptr<evp_pkey_st> key_;
  bool can_sign_ = false;
};

}  // namespace whitewater::auth
