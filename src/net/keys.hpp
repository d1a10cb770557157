// Secrets, keys and certificates that this program makes itself, by OpenSSL. Reads and writes no file. Any thread.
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

// 256 random bits, as 64 hexadecimal digits.
[[nodiscard]] std::string random_secret();
// Takes the same time wherever they differ.
[[nodiscard]] bool are_equal_secrets(std::string_view one, std::string_view other);
// 32 bytes that follow from a secret, other ones for each purpose: HMAC-SHA-256.
[[nodiscard]] std::string derive(std::string_view secret, std::string_view purpose);
[[nodiscard]] std::string hexadecimal(std::string_view bytes);

struct Credential {
  Key key;
  Certificate certificate;
  [[nodiscard]] std::string key_pem() const;
  [[nodiscard]] std::string certificate_pem() const;
};

struct CertificateOrder {
  std::string common_name;           // 1 to 64 bytes
  std::vector<std::string> names{};  // DNS names and IP addresses
  bool is_authority = false;         // otherwise it is for servers and clients
  int days = 3650;
  const Credential* issuer = nullptr;  // null: self-signed
};
// Without a key it makes one (P-256).
[[nodiscard]] Credential make_certificate(const CertificateOrder& order, Key key = {});

}  // namespace whitewater::net
