// TLS on the socket of a client command. Never waits: connection.cpp does. Each connection reads the files of
// certificates and keys anew, so that a command that runs for long uses renewed ones.
#pragma once

#include <openssl/types.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "client/connection.hpp"

namespace whitewater::client {

// A file of certificates or of a key over this is refused. The system's authorities take a quarter of a MiB.
inline constexpr std::size_t tls_file_bytes_max = 4UL << 20;
// A caller must take a whole record: poll would not show the rest of it, which OpenSSL has read already.
inline constexpr std::size_t tls_record_bytes_max = 16UL << 10;

// What is wrong with the files, and the next step. nullopt: a connection can be tried.
[[nodiscard]] std::optional<std::string> check_tls_files(const TlsSettings& settings);

class TlsSession {
 public:
  // On a connected socket, which stays the caller's. The text says which file cannot be used.
  [[nodiscard]] static std::variant<std::unique_ptr<TlsSession>, std::string> prepare(int fd, const Endpoint& endpoint);
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;
  ~TlsSession();

  // Call it until there is nothing to wait for.
  [[nodiscard]] Transfer handshake();
  [[nodiscard]] Transfer receive(std::span<char> space);
  [[nodiscard]] Transfer send(std::string_view text);
  // The end of a message: what to write if the server has no TLS.
  [[nodiscard]] std::string plain_hint() const;

 private:
  // What OpenSSL's callbacks note.
  struct Notes {
    int fd = -1;
    int error = 0;  // of the last call on the socket; 0 after a failed read: the other side has ended
    bool is_certificate_wanted = false;         // of this client
    std::shared_ptr<X509> refused_certificate;  // of the server or of an authority
  };
  struct Callbacks;

  TlsSession(int fd, const Endpoint& endpoint, net::SharedContext context);
  [[nodiscard]] std::optional<std::string> expect_name();
  [[nodiscard]] std::string handshake_problem() const;
  [[nodiscard]] std::string alert_problem(int alert) const;
  [[nodiscard]] std::string certificate_problem() const;

  const Endpoint endpoint_;
  Notes notes_;
  const net::SharedContext context_;
  const std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
};

}  // namespace whitewater::client
