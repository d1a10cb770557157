// Tokens: which login a token stands for. Every member takes the tokens of every other, without a write to the log: a
// simple token is signed with a key that the store holds, a JWT with the operator's. A simple token lasts as long as it is
// used, which each member counts for itself, as in etcd. Pure: the time comes in. Owned by the services; the replica's thread.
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
  std::optional<JwtKey> jwt{};  // none: simple tokens
  std::int64_t ttl_seconds = 300;
  std::size_t remembered_max = 16'384;  // beyond it, the token that expires first is verified again at its next use
};

class Tokens {
 public:
  explicit Tokens(TokenOptions options) : options_(std::move(options)) {}

  [[nodiscard]] const TokenOptions& options() const { return options_; }
  // `cluster_key` is kv::AuthSettings::token_key, of a cluster with auth.
  [[nodiscard]] const JwtKey& key(const std::string& cluster_key);
  // Null for a token that is not valid. The claims last until the next call.
  [[nodiscard]] const Claims* verify(std::string_view token, const std::string& cluster_key, std::int64_t unix_s);

 private:
  void make_room(std::int64_t unix_s);

  TokenOptions options_;
  std::string cluster_key_;
  std::optional<JwtKey> simple_;
  // By their hashes, so that the time of a search tells nothing about a token.
  std::map<std::string, Claims, std::less<>> verified_;
};

}  // namespace whitewater::auth
