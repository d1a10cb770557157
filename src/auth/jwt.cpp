#include "auth/jwt.hpp"

#include <openssl/ec.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <limits>

#include "api/json/base64.hpp"
#include "api/json/writer.hpp"
#include "base/assert.hpp"
#include "base/json_fields.hpp"
#include "net/keys.hpp"

namespace whitewater::auth {
namespace {

using net::bytes_of;
using Signing = std::unique_ptr<EVP_MD_CTX, net::Freed<EVP_MD_CTX_free>>;
using EcdsaSignature = std::unique_ptr<ECDSA_SIG, net::Freed<ECDSA_SIG_free>>;

constexpr int rsa_bits_min = 2048;  // The minimum RSA key size that RFC 7518 requires.

// Returns the hash function of a JWT signing method. Returns null for an unknown method, and for EdDSA, which has a
// built-in hash.
const EVP_MD* digest_of(std::string_view method) {
  const std::string_view family = method.substr(0, 2);
  if (method.size() != 5 || (family != "HS" && family != "RS" && family != "PS" && family != "ES")) return nullptr;
  if (method.ends_with("256")) return EVP_sha256();
  if (method.ends_with("384")) return EVP_sha384();
  return method.ends_with("512") ? EVP_sha512() : nullptr;
}

bool fits(const EVP_PKEY* key, std::string_view method) {
  const int bits = EVP_PKEY_get_bits(key);
  if (method == "EdDSA") return EVP_PKEY_is_a(key, "ED25519") == 1;
  if (!method.starts_with("ES")) return EVP_PKEY_is_a(key, "RSA") == 1 && bits >= rsa_bits_min;
  return EVP_PKEY_is_a(key, "EC") == 1 && bits == (method == "ES512" ? 521 : 8 * EVP_MD_get_size(digest_of(method)));
}

net::Key public_key_in(const std::string& pem) {
  net::Key key(PEM_read_bio_PUBKEY(net::bio_of(pem).get(), nullptr, net::no_password, nullptr));
  const auto certificates = net::certificates_in(pem);
  if (!key && !certificates.empty()) key.reset(X509_get_pubkey(certificates.front().get()));
  return key;
}

// Returns the size in bytes of each of the two numbers (r and s) in an ECDSA signature. A JWT concatenates them at this
// fixed size, whereas OpenSSL encodes them in DER.
int number_bytes(const EVP_PKEY* key) { return (EVP_PKEY_get_bits(key) + 7) / 8; }

std::string numbers_of_der(std::string_view der, int size) {
  const unsigned char* from = bytes_of(der);
  const EcdsaSignature signature(d2i_ECDSA_SIG(nullptr, &from, static_cast<long>(der.size())));
  WW_ASSERT(signature != nullptr);
  std::string numbers(2 * static_cast<std::size_t>(size), '\0');
  BN_bn2binpad(ECDSA_SIG_get0_r(signature.get()), bytes_of(numbers), size);
  BN_bn2binpad(ECDSA_SIG_get0_s(signature.get()), bytes_of(numbers) + size, size);
  return numbers;
}

std::string der_of_numbers(std::string_view numbers, int size) {
  if (numbers.size() != 2 * static_cast<std::size_t>(size)) return {};
  const EcdsaSignature signature(ECDSA_SIG_new());
  ECDSA_SIG_set0(signature.get(), BN_bin2bn(bytes_of(numbers), size, nullptr),
                 BN_bin2bn(bytes_of(numbers) + size, size, nullptr));
  std::string der(static_cast<std::size_t>(i2d_ECDSA_SIG(signature.get(), nullptr)), '\0');
  unsigned char* to = bytes_of(der);
  i2d_ECDSA_SIG(signature.get(), &to);
  return der;
}

std::string base64_url(std::string_view bytes) {
  std::string text;
  api::append_base64(text, bytes);
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

boost::json::object object_in(std::string_view base64) {
  std::string text;
  if (!api::decode_base64(base64, text)) return {};
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(text, error);
  return value.is_object() ? std::move(value.get_object()) : boost::json::object();
}

}  // namespace

boost::system::result<JwtKey, std::string> JwtKey::make(std::string method, const std::string& private_key,
                                                        const std::string& public_key) {
  if (method != "EdDSA" && digest_of(method) == nullptr) {
    return "sign-method \"" + method + "\" is not EdDSA, nor HS, RS, PS or ES with 256, 384 or 512";
  }
  net::Key key;
  if (method.starts_with("HS")) {
    if (private_key.empty()) return method + " needs priv-key, a file with the secret";
    key.reset(EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nullptr, bytes_of(private_key), private_key.size()));
  } else {
    key = private_key.empty() ? public_key_in(public_key) : net::private_key_in(private_key);
    if (!key) return method + " needs priv-key or pub-key, in PEM and without a password";
    if (!fits(key.get(), method)) return "the key is of another kind or size than " + method + " needs";
    const net::Key other = public_key_in(public_key);
    const bool is_pair = public_key.empty() || (other && EVP_PKEY_eq(key.get(), other.get()) == 1);
    if (!is_pair) return std::string("pub-key does not belong to priv-key");
  }
  JwtKey made;
  made.method_ = std::move(method);
  made.key_ = std::move(key);
  made.can_sign_ = !private_key.empty();
  return made;
}

JwtKey JwtKey::of_secret(const std::string& secret) {
  WW_ASSERT(!secret.empty());
  return *make("HS256", secret, {});
}

std::string JwtKey::signature_of(std::string_view text) const {
  const Signing signing(EVP_MD_CTX_new());
  EVP_PKEY_CTX* settings = nullptr;
  EVP_DigestSignInit(signing.get(), &settings, digest_of(method_), nullptr, key_.get());
  if (method_.starts_with("PS")) {
    EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING);
    EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST);
  }
  auto size = static_cast<std::size_t>(std::max(EVP_PKEY_get_size(key_.get()), EVP_MAX_MD_SIZE));
  std::string signature(size, '\0');
  const int is_signed = EVP_DigestSign(signing.get(), bytes_of(signature), &size, bytes_of(text), text.size());
  WW_ASSERT(is_signed == 1);
  signature.resize(size);
  return method_.starts_with("ES") ? numbers_of_der(signature, number_bytes(key_.get())) : signature;
}

bool JwtKey::is_signature(std::string signature, std::string_view text) const {
  if (method_.starts_with("HS")) return net::are_equal_secrets(signature, signature_of(text));
  if (method_.starts_with("ES")) signature = der_of_numbers(signature, number_bytes(key_.get()));
  const Signing signing(EVP_MD_CTX_new());
  EVP_PKEY_CTX* settings = nullptr;
  EVP_DigestVerifyInit(signing.get(), &settings, digest_of(method_), nullptr, key_.get());
  if (method_.starts_with("PS")) EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING);
  const int verdict =
      EVP_DigestVerify(signing.get(), bytes_of(signature), signature.size(), bytes_of(text), text.size());
  ERR_clear_error();
  return verdict == 1;
}

std::string JwtKey::sign(const Claims& claims) const {
  WW_ASSERT(can_sign_);
  std::string payload;
  api::JsonWriter json(payload);
  json.begin_object().key("exp").number(static_cast<std::uint64_t>(claims.expires_unix_s));
  json.key("revision").number(claims.revision).key("username").string(claims.user).end_object();
  const std::string text = base64_url(R"({"alg":")" + method_ + R"(","typ":"JWT"})") + '.' + base64_url(payload);
  return text + '.' + base64_url(signature_of(text));
}

std::optional<Claims> JwtKey::verify(std::string_view token) const {
  if (token.size() > token_bytes_max || std::ranges::count(token, '.') != 2) return std::nullopt;
  const std::string_view text = token.substr(0, token.rfind('.'));
  std::string signature;
  if (!api::decode_base64(token.substr(text.size() + 1), signature)) return std::nullopt;
  if (!is_signature(std::move(signature), text)) return std::nullopt;
  const boost::json::object payload = object_in(text.substr(text.find('.') + 1));
  Claims claims{base::text_of(payload, "username"), base::number_of(payload, "revision"),
                static_cast<std::int64_t>(base::number_of(payload, "exp"))};
  if (!payload.contains("exp")) claims.expires_unix_s = std::numeric_limits<std::int64_t>::max();
  if (claims.user.empty() || claims.revision == 0) return std::nullopt;
  return claims;
}

}  // namespace whitewater::auth
