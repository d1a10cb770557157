// Tls: the client's side of one connection, between an Exchange and its socket. It accepts any certificate: the load
// generator measures, and has nothing to hide. Moves no bytes itself.
#pragma once

#include <openssl/types.h>

#include <memory>
#include <string>
#include <string_view>

namespace whitewater::bench {

using TlsContext = std::shared_ptr<SSL_CTX>;

// The connections show this certificate to the server, unless both names are empty. Throws std::runtime_error.
[[nodiscard]] TlsContext make_tls_context(const std::string& certificate_file, const std::string& key_file);

class Tls {
 public:
  // etcd serves gRPC only to a client that asks for HTTP/2 in the handshake.
  Tls(const TlsContext& context, bool asks_for_http2);

  // Encrypts what `out` holds from `from` on. Before the handshake is over, that waits here.
  void seal(std::string& out, std::size_t from);
  // Replaces the bytes by what they say, which lasts until the next call. False: TLS has failed.
  [[nodiscard]] bool open(std::string_view& bytes);

 private:
  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
  std::string unsent_;
  std::string received_;
};

}  // namespace whitewater::bench
