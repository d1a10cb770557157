// These helpers parse PEM text with OpenSSL, for the TLS of both the server and the client commands. They do no I/O.
#pragma once

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <vector>

#include "base/assert.hpp"

namespace whitewater::net {

template <auto release>
struct Freed {
  void operator()(auto* object) const { release(object); }
};
using Bio = std::unique_ptr<BIO, Freed<BIO_free>>;
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;
using Key = std::unique_ptr<EVP_PKEY, Freed<EVP_PKEY_free>>;

// A password callback that always fails. Without it, OpenSSL would prompt on the terminal for the password of an
// encrypted key.
inline int no_password(char*, int, int, void*) { return -1; }

inline Bio bio_of(const std::string& text) { return Bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))); }

// Returns all certificates in `pem`. Returns an empty vector if there are none or if any of them is damaged.
inline std::vector<Certificate> certificates_in(const std::string& pem) {
  std::vector<Certificate> found;
  const Bio source = bio_of(pem);
  ERR_clear_error();
  while (X509* next = PEM_read_bio_X509(source.get(), nullptr, no_password, nullptr)) found.emplace_back(next);
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) found.clear();
  ERR_clear_error();
  return found;
}

// Returns the private key in `pem`, or null if there is no key or the key is protected by a password.
inline Key private_key_in(const std::string& pem) {
  Key key(PEM_read_bio_PrivateKey(bio_of(pem).get(), nullptr, no_password, nullptr));
  ERR_clear_error();
  return key;
}

// Installs a certificate chain and its private key in `context`. The first element of `chain` must be the certificate
// of `key`. On failure it returns false, and last_reason() gives the cause.
inline bool use_chain(SSL_CTX* context, const std::vector<Certificate>& chain, const Key& key) {
  bool is_used = SSL_CTX_use_cert_and_key(context, chain.front().get(), key.get(), nullptr, 1) == 1;
  for (std::size_t i = 1; is_used && i < chain.size(); ++i)
    is_used = SSL_CTX_add1_chain_cert(context, chain[i].get()) == 1;
  return is_used;
}

// Adds each CA certificate to `store` as a trust anchor of its own, as Go does. An intermediate CA is therefore trusted
// even without its root.
inline void trust_each(X509_STORE* store, const std::vector<Certificate>& authorities) {
  for (const Certificate& authority : authorities) X509_STORE_add_cert(store, authority.get());
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
}

// Calls `print` with an in-memory BIO and returns what it wrote.
template <class Print>
std::string printed(Print print) {
  const Bio memory(BIO_new(BIO_s_mem()));
  WW_ASSERT(memory != nullptr);
  print(memory.get());
  char* data = nullptr;
  const auto size = BIO_get_mem_data(memory.get(), &data);
  return {data, static_cast<std::size_t>(size)};
}

// Returns the reason text of the most recent OpenSSL error on this thread.
inline std::string last_reason() {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  return reason != nullptr ? reason : "unknown reason";
}

}  // namespace whitewater::net
