// This file has the TLS code that client connections (server_tls.hpp) and member connections (member_tls.hpp) have in
// common. It builds an OpenSSL context from the contents of the certificate files, and verifies the peer's certificate.
// It reads no files and opens no sockets, and any thread may call it.
#pragma once

#include <openssl/types.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::net {

// The contents of the TLS files. All fields except `secrets` are in PEM format.
struct TlsTexts {
  // This side's certificate, followed by the intermediate CA certificates that lead to the root.
  std::string certificates{};
  std::string key{};
  // The trusted CA certificates. The peer must present a certificate from one of them. If this is empty, no certificate
  // is requested.
  std::string authorities{};
  // The certificate revocation lists, which may also be in DER format. It is empty if there are none.
  std::string revocations{};
  // The members' shared secrets, one per line.
  std::string secrets{};
  // The certificate chain and key that a member presents on outgoing connections. If they are empty, it uses
  // `certificates` and `key` there too.
  std::string dial_certificates{};
  std::string dial_key{};
  friend bool operator==(const TlsTexts&, const TlsTexts&) = default;
};

// A shared OpenSSL context. The pointer also owns the data that the context's callbacks use, so a connection must keep
// a copy until its handshake has finished.
using SharedContext = std::shared_ptr<SSL_CTX>;

struct TlsContext {
  // The OpenSSL context, or null if the TLS files are unusable.
  SharedContext context{};
  // The error message if `context` is null.
  std::string problem{};
  // The time at which this side's certificate stops being valid, or 0 if there is no certificate.
  std::int64_t expires_unix_s = 0;
  // A warning about what will not work even though the files are usable, or an empty string.
  std::string warning{};
};

// Creates a TLS context with the certificate and the trusted CAs that `texts` contains. `verify` is called to check the
// peer's certificate if the context requests one.
[[nodiscard]] TlsContext make_context(const TlsTexts& texts, std::function<bool(X509_STORE_CTX*)> verify,
                                      bool needs_certificate = true);
// Creates a TLS context for a client that connects to `host`. `texts` must contain CA certificates, and its client
// certificate is optional.
[[nodiscard]] TlsContext make_client_context(const TlsTexts& texts, const std::string& host, bool offers_http2 = true);
// Returns a handle to the same OpenSSL context for use on another thread. The handle has its own list of open
// connections (see TlsReview). The certificates are not parsed again.
[[nodiscard]] SharedContext for_another_thread(const SharedContext& context);
// Returns the trusted CA certificates of `context`. The pointers stay valid for as long as the context exists.
[[nodiscard]] std::vector<X509*> authorities_of(const SharedContext& context);
// Returns true if `context` still trusts the peer of an open connection that an earlier context accepted. Validity
// dates and names are not checked again, because a peer must not lose its connection when it has renewed its
// certificate.
[[nodiscard]] bool still_trusts(const SharedContext& context, const SSL* connection);
// Returns true if a CA certificate of `some` is also a CA certificate of `others`, or was issued by one.
[[nodiscard]] bool share_authority(const SharedContext& some, const SharedContext& others);
// Returns true if the chain leads to a trusted CA, none of its certificates has expired, and `is_named` accepts the
// leaf certificate.
[[nodiscard]] bool verify_chain(X509_STORE_CTX* chain, const std::function<bool(X509*)>& is_named);
// Returns true if the certificate's subject alternative names match one of `hosts`, which are DNS names or IP
// addresses.
[[nodiscard]] bool is_valid_for(X509* certificate, const std::vector<std::string>& hosts);
// Returns the common name of the certificate's subject, or an empty string if it has none or more than one.
[[nodiscard]] std::string common_name_of(const X509* certificate);

[[nodiscard]] std::string chosen_protocol(const SSL* connection);
// Implements the ALPN selection callback: it chooses the first protocol in `own` that is also in `offered`. Both lists
// are in ALPN's wire format. `chosen` will point into `own`, so `own` must outlive the callback.
[[nodiscard]] int choose_protocol(std::string_view own, const unsigned char* offered, unsigned int offered_size,
                                  const unsigned char** chosen, unsigned char* chosen_size);

}  // namespace whitewater::net
