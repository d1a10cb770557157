// JwtKey: signs and verifies JSON Web Tokens (RFC 7519) with the claims that etcd's have. The key decides the algorithm,
// never the token. Immutable, so any thread. Does not look at a clock.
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
  std::uint64_t revision = 0;  // of auth, at the login
  std::int64_t expires_unix_s = 0;
  bool operator==(const Claims&) const = default;
};

class JwtKey {
 public:
  // `method`: HS, RS, PS or ES with 256, 384 or 512, or EdDSA. The keys are PEM; for HS the private one is the secret
  // itself. One of them may be empty. The error says what is wrong.
  [[nodiscard]] static boost::system::result<JwtKey, std::string> make(std::string method,
                                                                       const std::string& private_key,
                                                                       const std::string& public_key);
  [[nodiscard]] static JwtKey of_secret(const std::string& secret);

  // False with a public key alone: tokens then come from elsewhere.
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
