// Tokens verifies auth tokens and returns the login that each one represents. Every member accepts the tokens of every
// other member, without any write to the log. That works because a simple token is signed with a key in the replicated
// store, and a JWT with the operator's key. As in etcd, each use of a simple token extends its lifetime, which each
// member tracks separately. The class does no I/O and takes the time as an argument. The services own it and use it on
// the replica's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "auth/jwt.hpp"

namespace whitewater::auth {

struct TokenOptions {
  std::optional<JwtKey> jwt{};  // The operator's JWT key. If it is unset, simple tokens are used.
  std::int64_t ttl_seconds = 300;
  // The limit on cached verified tokens. When it is reached, the token that expires first is evicted, and is verified
  // again at its next use.
  std::size_t remembered_max = 16'384;
};

class Tokens {
 public:
  explicit Tokens(TokenOptions options) : options_(std::move(options)) {}

  [[nodiscard]] const TokenOptions& options() const { return options_; }
  // Returns the key that signs and verifies tokens: the operator's JWT key if there is one, and otherwise a key made
  // from `cluster_key`. `cluster_key` is the kv::AuthSettings::token_key of a cluster that uses auth.
  [[nodiscard]] const JwtKey& key(const std::string& cluster_key);
  // Returns the claims of `token`, or null if it is invalid or has expired. The pointer is valid until the next call.
  [[nodiscard]] const Claims* verify(std::string_view token, const std::string& cluster_key, std::int64_t unix_s);

 private:
  void make_room(std::int64_t unix_s);

  TokenOptions options_;
  std::string cluster_key_;
  std::optional<JwtKey> simple_;
  // The cache of verified tokens. It is keyed by each token's hash, so that the duration of a lookup reveals nothing
  // about a token.
  std::map<std::string, Claims, std::less<>> verified_;
};

}  // namespace whitewater::auth
