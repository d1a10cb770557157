// Revocations checks certificates against certificate revocation lists (CRLs), matching only the issuer and serial
// number. It ignores a CRL's dates and scope, and the key usage of its signer. OpenSSL's stricter check is not used,
// because a flaw such as an expired CRL would make it reject every certificate. The class reads no files, and any
// thread may use it.
#pragma once

#include <string>
#include <vector>

#include "net/pem.hpp"

namespace whitewater::net {

class Revocations {
 public:
  // Loads the CRLs in `text` (PEM or DER) and verifies them against the CA certificates in `authorities` (PEM). Returns
  // an error message, or an empty string on success.
  [[nodiscard]] std::string load(const std::string& text, const std::string& authorities);
  // Returns true if a certificate in this verified chain is revoked. A verified chain ends at the first trusted CA,
  // which may be an intermediate CA. So the issuers of that CA are checked too, if they are among the loaded CA
  // certificates.
  [[nodiscard]] bool withdraws(const STACK_OF(X509) * chain) const;

 private:
  struct List {
    std::unique_ptr<X509_CRL, Freed<X509_CRL_free>> entries;
    // The element of `authorities_` that signed this CRL. It is null if another CA signed it, such as an intermediate
    // CA that only clients present.
    X509* signer = nullptr;
  };
  [[nodiscard]] bool parse(const std::string& text);
  [[nodiscard]] bool names(X509* certificate) const;

  std::vector<Certificate> authorities_;
  std::vector<List> lists_;
};

}  // namespace whitewater::net
