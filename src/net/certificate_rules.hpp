// Where Go, and so etcd, judges a certificate differently from OpenSSL. A cluster that moves here keeps its certificates, so those that
// etcd takes are taken too. The one exception is a weak key (docs/tls.md#certificates-that-etcd-takes). Any thread.
#pragma once

#include <openssl/types.h>

#include <cstdint>
#include <string>

namespace whitewater::net {

enum class CertificateUse : std::uint8_t { server, client };

// Its extended key usage allows this use, or it has none.
[[nodiscard]] bool is_usable_as(X509* certificate, CertificateUse use);
// For OpenSSL's callback during a verification: whether the fault that it reports is none for etcd. Then the fault is cleared.
[[nodiscard]] bool forgive_as_etcd(X509_STORE_CTX* check, CertificateUse use);
// Why this certificate is refused although etcd takes it; empty if it is not.
[[nodiscard]] std::string weakness_of(const X509* certificate);

}  // namespace whitewater::net
