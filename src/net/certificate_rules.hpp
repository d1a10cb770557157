// These functions cover the cases in which Go, and therefore etcd, validates a certificate differently from OpenSSL. A
// cluster that migrates from etcd keeps its certificates, so Whitewater accepts the certificates that etcd accepts. The
// only exception is a weak key (docs/tls.md#certificates-that-etcd-takes). Any thread may call these functions.
#pragma once

#include <openssl/types.h>

#include <cstdint>
#include <string>

namespace whitewater::net {

enum class CertificateUse : std::uint8_t { server, client };

// True if the certificate's extended key usage allows this use, or if the certificate has no such extension.
[[nodiscard]] bool is_usable_as(X509* certificate, CertificateUse use);
// Call this from OpenSSL's verify callback when it reports an error. If etcd would accept the certificate despite that error, this
// function clears the error and returns true.
[[nodiscard]] bool forgive_as_etcd(X509_STORE_CTX* check, CertificateUse use);
// Returns an error message if the certificate has an RSA key of less than 2048 bits. Otherwise it returns an empty
// string.
[[nodiscard]] std::string weakness_of(const X509* certificate);

}  // namespace whitewater::net
