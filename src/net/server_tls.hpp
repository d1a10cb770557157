// What a server shows and demands in TLS: from the texts of its files to the context that its connections share. Reads
// no file and opens no socket. Any thread.
#pragma once

#include <string>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::net {

struct ServerTlsRules {
  std::string version_min = "TLS1.2";       // or "TLS1.3"
  std::string version_max;                  // the same; empty: the newest
  std::vector<std::string> cipher_suites;   // of TLS 1.2, by their standard names; empty: OpenSSL's choice
  std::vector<std::string> client_hosts{};  // a client's certificate must be valid for one; empty: any will do
};

// HTTP/1.1 and HTTP/2 by ALPN.
[[nodiscard]] TlsContext make_server_tls(const TlsTexts& texts, const ServerTlsRules& rules = {});
// Before the handshake: a client that offers both gets HTTP/1.1 on this connection.
void prefer_http1(SSL* connection);

}  // namespace whitewater::net
