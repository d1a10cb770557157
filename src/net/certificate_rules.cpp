#include "net/certificate_rules.hpp"

#include <openssl/x509v3.h>

#include "net/pem.hpp"

namespace whitewater::net {
namespace {

constexpr int rsa_bits_min = 2048;

bool is_valid_now(const X509* certificate) {
  return X509_cmp_current_time(X509_get0_notBefore(certificate)) < 0 &&
         X509_cmp_current_time(X509_get0_notAfter(certificate)) > 0;
}

bool keeps_name_constraints(X509* certificate, const X509* authority) {
  int found = 0;
  const std::unique_ptr<NAME_CONSTRAINTS, Freed<NAME_CONSTRAINTS_free>> constraints(
      static_cast<NAME_CONSTRAINTS*>(X509_get_ext_d2i(authority, NID_name_constraints, &found, nullptr)));
  return constraints ? NAME_CONSTRAINTS_check(certificate, constraints.get()) == X509_V_OK : found == -1;
}

// Repeats the checks that OpenSSL applies to an issuer in a chain. OpenSSL still checks the leaf certificate itself afterwards.
bool has_issued(X509* authority, X509* certificate, CertificateUse use, bool checks_time) {
  EVP_PKEY* key = X509_get0_pubkey(authority);
  const bool has_unknown_rule = (X509_get_extension_flags(authority) & (EXFLAG_CRITICAL | EXFLAG_INVALID)) != 0;
  return key != nullptr && !has_unknown_rule && X509_check_ca(authority) != 0 &&
         X509_check_issued(authority, certificate) == X509_V_OK && X509_verify(certificate, key) == 1 &&
         (!checks_time || is_valid_now(authority)) && is_usable_as(authority, use) && weakness_of(authority).empty() &&
         keeps_name_constraints(certificate, authority);
}

// Returns true if a trusted CA with the same subject as the certificate has issued it. Such a certificate looks
// self-signed to OpenSSL if it lacks an authority key identifier. cfssl creates certificates like this.
bool is_issued_by_namesake(X509_STORE_CTX* check, CertificateUse use) {
  X509* certificate = X509_STORE_CTX_get0_cert(check);
  const bool checks_time =
      (X509_VERIFY_PARAM_get_flags(X509_STORE_CTX_get0_param(check)) & X509_V_FLAG_NO_CHECK_TIME) == 0;
  // OpenSSL does not check the signature strength of a certificate that it considers self-signed, so it is checked here.
  int signature_bits = 0;
  constexpr int signature_bits_min = 112;
  if (X509_get_signature_info(certificate, nullptr, nullptr, &signature_bits, nullptr) != 1 ||
      signature_bits < signature_bits_min)
    return false;
  STACK_OF(X509)* trusted = X509_STORE_CTX_get1_certs(check, X509_get_issuer_name(certificate));
  bool is_issued = false;
  for (int i = 0; i < sk_X509_num(trusted) && !is_issued; ++i) {
    is_issued = has_issued(sk_X509_value(trusted, i), certificate, use, checks_time);
  }
  sk_X509_pop_free(trusted, X509_free);
  ERR_clear_error();
  return is_issued;
}

}  // namespace

bool is_usable_as(X509* certificate, CertificateUse use) {
  const std::uint32_t wanted = use == CertificateUse::server ? XKU_SSL_SERVER : XKU_SSL_CLIENT;
  return (X509_get_extended_key_usage(certificate) & (wanted | XKU_ANYEKU)) != 0;
}

bool forgive_as_etcd(X509_STORE_CTX* check, CertificateUse use) {
  const int fault = X509_STORE_CTX_get_error(check);
  X509* certificate = X509_STORE_CTX_get_current_cert(check);
  // OpenSSL derives a certificate's purpose from several extensions, while etcd checks only the extended key usage. So
  // ignore a purpose error if the extended key usage fits. This does not let a non-CA certificate act as an issuer,
  // because OpenSSL reports that with another error code.
  const bool is_forgiven = fault == X509_V_ERR_INVALID_PURPOSE
                               ? certificate != nullptr && is_usable_as(certificate, use)
                               : fault == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT && is_issued_by_namesake(check, use);
  if (is_forgiven) X509_STORE_CTX_set_error(check, X509_V_OK);
  return is_forgiven;
}

std::string weakness_of(const X509* certificate) {
  const EVP_PKEY* key = X509_get0_pubkey(certificate);
  if (key == nullptr || EVP_PKEY_get_base_id(key) != EVP_PKEY_RSA || EVP_PKEY_get_bits(key) >= rsa_bits_min) return {};
  const std::string subject =
      printed([&](BIO* out) { X509_NAME_print_ex(out, X509_get_subject_name(certificate), 0, XN_FLAG_RFC2253); });
  return "\"" + subject + "\" has an RSA key of " + std::to_string(EVP_PKEY_get_bits(key)) +
         " bits. etcd takes that, but Whitewater needs " + std::to_string(rsa_bits_min);
}

}  // namespace whitewater::net
