// These functions generate secrets, keys and certificates with OpenSSL. They read and write no files, and any thread
// may call them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "net/pem.hpp"

namespace whitewater::net {

inline const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}
inline unsigned char* bytes_of(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

// Returns 256 random bits as 64 hexadecimal digits.
[[nodiscard]] std::string random_secret();
// Compares two secrets in constant time: the duration does not depend on the position at which they differ.
[[nodiscard]] bool are_equal_secrets(std::string_view one, std::string_view other);
// Derives 32 bytes from `secret` with HMAC-SHA-256. Each `purpose` gives different bytes.
[[nodiscard]] std::string derive(std::string_view secret, std::string_view purpose);
[[nodiscard]] std::string hexadecimal(std::string_view bytes);

struct Credential {
  Key key;
  Certificate certificate;
  [[nodiscard]] std::string key_pem() const;
  [[nodiscard]] std::string certificate_pem() const;
};

struct CertificateOrder {
  std::string common_name;           // The subject's common name, 1 to 64 bytes long.
  std::vector<std::string> names{};  // The subject alternative names: DNS names and IP addresses.
  // True for a CA certificate. False for a certificate that is valid for both servers and clients.
  bool is_authority = false;
  int days = 3650;
  // The CA that signs the certificate, or null for a self-signed certificate.
  const Credential* issuer = nullptr;
};
// Creates a certificate for `key`. If `key` is null, the function generates a new P-256 key.
[[nodiscard]] Credential make_certificate(const CertificateOrder& order, Key key = {});

}  // namespace whitewater::net
