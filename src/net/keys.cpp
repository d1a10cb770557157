#include "net/keys.hpp"

#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>

#include <cstdint>
#include <utility>

namespace whitewater::net {
namespace {

void add_extension(X509* certificate, X509* issuer, int kind, const char* value) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, Freed<X509_EXTENSION_free>> extension(
      X509V3_EXT_conf_nid(nullptr, &context, kind, value));
  WW_ASSERT(extension != nullptr);
  X509_add_ext(certificate, extension.get(), -1);
}

void add_names(X509* certificate, const std::vector<std::string>& names) {
  const std::unique_ptr<GENERAL_NAMES, Freed<GENERAL_NAMES_free>> list(GENERAL_NAMES_new());
  for (const std::string& name : names) {
    GENERAL_NAME* one = a2i_GENERAL_NAME(nullptr, nullptr, nullptr, GEN_IPADD, name.c_str(), 0);
    if (one == nullptr) one = a2i_GENERAL_NAME(nullptr, nullptr, nullptr, GEN_DNS, name.c_str(), 0);
    WW_ASSERT(one != nullptr);
    sk_GENERAL_NAME_push(list.get(), one);
  }
  ERR_clear_error();
  X509_add1_ext_i2d(certificate, NID_subject_alt_name, list.get(), 0, X509V3_ADD_DEFAULT);
}

}  // namespace

std::string random_secret() {
  std::string bytes(32, '\0');
  WW_ASSERT(RAND_bytes(bytes_of(bytes), static_cast<int>(bytes.size())) == 1);
  return hexadecimal(bytes);
}

bool are_equal_secrets(std::string_view one, std::string_view other) {
  return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

std::string derive(std::string_view secret, std::string_view purpose) {
  std::string out(SHA256_DIGEST_LENGTH, '\0');
  const auto* made = HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()), bytes_of(purpose),
                          purpose.size(), bytes_of(out), nullptr);
  WW_ASSERT(made != nullptr);
  return out;
}

std::string hexadecimal(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += {digits[byte >> 4U], digits[byte & 15U]};
  }
  return text;
}

std::string Credential::key_pem() const {
  return printed([&](BIO* out) { PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr); });
}

std::string Credential::certificate_pem() const {
  return printed([&](BIO* out) { PEM_write_bio_X509(out, certificate.get()); });
}

Credential make_certificate(const CertificateOrder& order, Key key) {
  if (!key) key.reset(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  Credential made{std::move(key), Certificate(X509_new())};
  const Credential& issuer = order.issuer != nullptr ? *order.issuer : made;
  X509* own = made.certificate.get();
  X509* parent = issuer.certificate.get();
  std::uint64_t serial = 0;
  WW_ASSERT(RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1);
  X509_set_version(own, X509_VERSION_3);
  ASN1_INTEGER_set_uint64(X509_get_serialNumber(own), serial);
  // Start the validity one day early, because the clocks of other machines may lag behind.
  X509_time_adj_ex(X509_getm_notBefore(own), -1, 0, nullptr);
  X509_time_adj_ex(X509_getm_notAfter(own), order.days, 0, nullptr);
  X509_NAME_add_entry_by_NID(X509_get_subject_name(own), NID_commonName, MBSTRING_UTF8, bytes_of(order.common_name),
                             static_cast<int>(order.common_name.size()), -1, 0);
  X509_set_issuer_name(own, X509_get_subject_name(parent));
  X509_set_pubkey(own, made.key.get());
  add_extension(own, parent, NID_subject_key_identifier, "hash");
  add_extension(own, parent, NID_authority_key_identifier, "keyid:always");
  add_extension(own, parent, NID_basic_constraints, order.is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE");
  add_extension(own, parent, NID_key_usage,
                order.is_authority ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature");
  if (!order.is_authority) add_extension(own, parent, NID_ext_key_usage, "serverAuth,clientAuth");
  if (!order.names.empty()) add_names(own, order.names);
  const bool has_own_digest = EVP_PKEY_is_a(issuer.key.get(), "ED25519") == 1;
  WW_ASSERT(X509_sign(own, issuer.key.get(), has_own_digest ? nullptr : EVP_sha256()) > 0);
  return made;
}

}  // namespace whitewater::net
