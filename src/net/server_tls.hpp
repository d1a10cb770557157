// This file builds the TLS context that the server uses for all client connections, from the contents of the
// certificate files. The context defines what the server presents and what it requires of clients. The code reads no
// files and opens no sockets, and any thread may call it.
#pragma once

#include <string>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::net {

struct ServerTlsRules {
  // The oldest accepted TLS version: "TLS1.2" or "TLS1.3".
  std::string version_min = "TLS1.2";
  // The newest accepted TLS version: "TLS1.2", "TLS1.3", or empty for no limit.
  std::string version_max;
  // The allowed TLS 1.2 cipher suites, by their standard names. If the list is empty, OpenSSL's defaults apply.
  std::vector<std::string> cipher_suites;
  // A client's certificate must be valid for one of these hosts. If the list is empty, its host names are not checked.
  std::vector<std::string> client_hosts{};
};

// Creates the TLS context for client connections. It offers HTTP/1.1 and HTTP/2 through ALPN.
[[nodiscard]] TlsContext make_server_tls(const TlsTexts& texts, const ServerTlsRules& rules = {});
// Makes ALPN choose HTTP/1.1 on this connection if the client offers both HTTP/1.1 and HTTP/2. Call it before the
// handshake.
void prefer_http1(SSL* connection);

}  // namespace whitewater::net
