// What the TLS of clients (server_tls.hpp) and that of members (member_tls.hpp) share: from the texts of their files to
// OpenSSL's context, and the checks of the other side's certificate. Reads no file and opens no socket. Any thread.
#pragma once

#include <openssl/types.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::net {

// PEM texts, but for the secrets.
struct TlsTexts {
  std::string certificates{};  // the own one first, then the authorities between it and the root
  std::string key{};
  std::string authorities{};  // the other side needs a certificate of one of them; empty: none is asked for
  std::string revocations{};  // certificates that the authorities have withdrawn, also in DER; empty: none
  std::string secrets{};      // of members, one on each line
  // What a member shows when it dials; empty: the same as when it accepts.
  std::string dial_certificates{};
  std::string dial_key{};
  friend bool operator==(const TlsTexts&, const TlsTexts&) = default;
};

// Also owns what its callbacks use, so a connection keeps it until its handshake is over.
using SharedContext = std::shared_ptr<SSL_CTX>;

struct TlsContext {
  SharedContext context{};          // null: the texts are not usable
  std::string problem{};            // then why
  std::int64_t expires_unix_s = 0;  // when the own certificate stops being valid; 0: there is none
  std::string warning{};            // names what will not work although the files are usable
};

// With the own certificate and the authorities, as far as the texts have them. `verify` judges the other side's
// certificate where one is asked for.
[[nodiscard]] TlsContext make_context(const TlsTexts& texts, std::function<bool(X509_STORE_CTX*)> verify,
                                      bool needs_certificate = true);
// For a client of this host. The texts have authorities, and may lack a certificate.
[[nodiscard]] TlsContext make_client_context(const TlsTexts& texts, const std::string& host, bool offers_http2 = true);
// The same context, with a list of connections of its own (see TlsReview). Parses nothing.
[[nodiscard]] SharedContext for_another_thread(const SharedContext& context);
// They live as long as the context.
[[nodiscard]] std::vector<X509*> authorities_of(const SharedContext& context);
// Whether the other side of an open connection, which an earlier context has let in, is trusted by this one too. Dates
// and names are not looked at again: a renewed certificate must not cost its holder a connection.
[[nodiscard]] bool still_trusts(const SharedContext& context, const SSL* connection);
// Whether an authority of one context is, or was issued by, an authority of the other.
[[nodiscard]] bool share_authority(const SharedContext& some, const SharedContext& others);
// Whether the chain leads to an authority, nothing in it has expired, and `is_named` accepts its first.
[[nodiscard]] bool verify_chain(X509_STORE_CTX* chain, const std::function<bool(X509*)>& is_named);
// By its alternative names, for one of these DNS names or IP addresses.
[[nodiscard]] bool is_valid_for(X509* certificate, const std::vector<std::string>& hosts);
// Empty unless it has exactly one.
[[nodiscard]] std::string common_name_of(const X509* certificate);

[[nodiscard]] std::string chosen_protocol(const SSL* connection);
// For ALPN's callback: the first of `own` that is offered. Both are lists as ALPN writes them. `chosen` points into
// `own`, which must outlive the callback.
[[nodiscard]] int choose_protocol(std::string_view own, const unsigned char* offered, unsigned int offered_size,
                                  const unsigned char** chosen, unsigned char* chosen_size);

}  // namespace whitewater::net
