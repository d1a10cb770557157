// Passwords and tokens: what is accepted, and what is forged, changed or too old.
#include "auth/tokens.hpp"

#include "auth/password.hpp"
#include "catch.hpp"
#include "net/keys.hpp"

namespace whitewater::auth {
namespace {

net::Credential with_key(EVP_PKEY* key) { return net::make_certificate({"signer"}, net::Key(key)); }
net::Credential on_curve(const char* name) { return with_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", name)); }

TEST_CASE(
    "S68: a token of each method is accepted with its key, and neither changed, unsigned nor with another method") {
  std::map<std::string, net::Credential> keys;
  keys["RS256 RS384 RS512 PS256 PS384 PS512 HS256 HS384 HS512"] =
      with_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", 2048UL));
  keys["ES256"] = on_curve("P-256");
  keys["ES384"] = on_curve("P-384");
  keys["ES512"] = on_curve("P-521");
  keys["EdDSA"] = with_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"));
  const Claims claims{"a \"user\"", 7, 100};
  for (const auto& [methods, key] : keys) {
    for (std::size_t at = 0; at < methods.size(); at += 6) {
      const std::string method = methods.substr(at, 5);
      INFO(method);
      const auto signer = JwtKey::make(method, key.key_pem(), key.certificate_pem());
      const auto verifier = method.starts_with("HS") ? signer : JwtKey::make(method, "", key.certificate_pem());
      REQUIRE((signer.has_value() && verifier.has_value()));
      const std::string token = signer->sign(claims);
      const std::string other = signer->sign({"root", 7, 100});
      CHECK(verifier->verify(token) == claims);
      CHECK_FALSE(verifier->verify(other.substr(0, other.rfind('.')) + token.substr(token.rfind('.'))));
      CHECK_FALSE(verifier->verify(token.substr(0, token.rfind('.') + 1)));
      CHECK_FALSE(verifier->verify(JwtKey::of_secret(key.certificate_pem()).sign(claims)));
    }
  }
  CHECK_FALSE(JwtKey::make("none", "secret", "").has_value());
  CHECK_FALSE(JwtKey::make("ES384", keys["ES256"].key_pem(), "").has_value());
  CHECK_FALSE(JwtKey::make("ES256", keys["ES256"].key_pem(), on_curve("P-256").certificate_pem()).has_value());
}

TEST_CASE("S68: a simple token lasts while it is used and auth stays enabled, a JWT until its time") {
  Tokens simple({.ttl_seconds = 10});
  const std::string token = simple.key("first").sign({"app", 2, 110});
  CHECK(simple.verify(token, "first", 109) != nullptr);
  CHECK(simple.verify(token, "second", 109) == nullptr);
  CHECK(simple.verify(token, "first", 109) != nullptr);
  CHECK(simple.verify(token, "first", 118) != nullptr);
  CHECK(simple.verify(token, "first", 128) == nullptr);

  Tokens jwt({.jwt = JwtKey::of_secret("first"), .ttl_seconds = 10, .remembered_max = 1});
  CHECK(jwt.verify(jwt.key("").sign({"other", 2, 120}), "", 109)->user == "other");
  CHECK(jwt.verify(token, "", 109)->user == "app");
  CHECK(jwt.verify(token, "", 110) == nullptr);
}

TEST_CASE("a password counts as a whole, and none fits a missing hash") {
  const std::string longest(72, 'p');
  const std::string hash = hash_password(longest, 4);
  CHECK(hash != hash_password(longest, 4));
  CHECK(check_password(longest, hash, 4));
  CHECK_FALSE(check_password(longest + "more", hash, 4));
  CHECK_FALSE(check_password("other", hash, 4));
  CHECK_FALSE(check_password(std::string("p\0x", 3), hash_password("p", 4), 4));
  CHECK_FALSE(check_password("", "", 4));
}

}  // namespace
}  // namespace whitewater::auth
