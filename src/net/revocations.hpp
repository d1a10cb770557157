// Revocations: the certificates that authorities have withdrawn. A list withdraws what it names, by issuer and serial
// number, and nothing else. Its dates, its scope and the key usage of its signer do not count: OpenSSL's own check takes
// a fault in these for a fault of every certificate. Reads no file. Any thread.
#pragma once

#include <string>
#include <vector>

#include "net/pem.hpp"

namespace whitewater::net {

class Revocations {
 public:
  // `text` has lists in PEM or DER, `authorities` is PEM. Returns what is wrong, or nothing.
  [[nodiscard]] std::string load(const std::string& text, const std::string& authorities);
  // Whether a certificate of this verified chain is withdrawn, or an authority above it.
  [[nodiscard]] bool withdraws(const STACK_OF(X509) * chain) const;

 private:
  struct List {
    std::unique_ptr<X509_CRL, Freed<X509_CRL_free>> entries;
    X509* signer = nullptr;  // one of authorities_; null: another, such as an intermediate one that only clients show
  };
  [[nodiscard]] bool parse(const std::string& text);
  [[nodiscard]] bool names(X509* certificate) const;

  std::vector<Certificate> authorities_;
  std::vector<List> lists_;
};

}  // namespace whitewater::net
