#include "auth/tokens.hpp"

#include <algorithm>

#include "base/sha256.hpp"
#include "net/keys.hpp"

namespace whitewater::auth {

const JwtKey& Tokens::key(const std::string& cluster_key) {
  if (options_.jwt) return *options_.jwt;
  if (!simple_ || cluster_key != cluster_key_) {
    cluster_key_ = cluster_key;
    simple_ = JwtKey::of_secret(cluster_key);
    verified_.clear();
  }
  return *simple_;
}

const Claims* Tokens::verify(std::string_view token, const std::string& cluster_key, std::int64_t unix_s) {
  const JwtKey& verifier = key(cluster_key);
  std::string hash = base::sha256(token);
  auto found = verified_.find(hash);
  if (found == verified_.end()) {
    auto claims = verifier.verify(token);
    if (!claims || claims->expires_unix_s <= unix_s) return nullptr;
    make_room(unix_s);
    found = verified_.emplace(std::move(hash), std::move(*claims)).first;
  }
  Claims& claims = found->second;
  if (claims.expires_unix_s <= unix_s) return nullptr;
  if (!options_.jwt) claims.expires_unix_s = std::max(claims.expires_unix_s, unix_s + options_.ttl_seconds);
  return &claims;
}

void Tokens::make_room(std::int64_t unix_s) {
  if (verified_.size() < options_.remembered_max) return;
  const auto expiry = [](const auto& entry) { return entry.second.expires_unix_s; };
  const std::int64_t first = expiry(*std::ranges::min_element(verified_, {}, expiry));
  std::erase_if(verified_, [&](const auto& entry) { return expiry(entry) <= std::max(first, unix_s); });
}

}  // namespace whitewater::auth
