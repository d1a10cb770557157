// Tls: the client's side of one connection, between an Exchange and its socket. It accepts any certificate: the load
// generator measures, and has nothing to hide. Moves no bytes itself.
#pragma once

#include <openssl/types.h>

#include <memory>
#include <string>
#include <string_view>

namespace whitewater::bench {

class Tls {
 public:
  Tls();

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
