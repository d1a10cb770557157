// TLS for the socket of a client command. This code never waits for the socket; connection.cpp does the waiting. Each
// connection reloads the certificate and key files, so that a long-running command picks up renewed certificates.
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

// The size limit for a certificate or key file. For comparison, the system's CA bundle has about 256 KiB.
inline constexpr std::size_t tls_file_bytes_max = 4UL << 20;
// The maximum size of a TLS record. A read buffer must hold a whole record, because poll would not report the remaining
// bytes that OpenSSL has already read from the socket.
inline constexpr std::size_t tls_record_bytes_max = 16UL << 10;

// Checks that the certificate and key files can be loaded. Returns an error message with advice, or nullopt if they
// can.
[[nodiscard]] std::optional<std::string> check_tls_files(const TlsSettings& settings);

class TlsSession {
 public:
  // Creates a TLS session on the connected socket `fd`, which the caller continues to own. On failure, returns a
  // message that says which file cannot be used.
  [[nodiscard]] static std::variant<std::unique_ptr<TlsSession>, std::string> prepare(int fd, const Endpoint& endpoint);
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;
  ~TlsSession();

  // Advances the handshake without blocking. Call it again after each wait, until the result's `wait_for` is 0.
  [[nodiscard]] Transfer handshake();
  [[nodiscard]] Transfer receive(std::span<char> space);
  [[nodiscard]] Transfer send(std::string_view text);
  // Returns a suffix for error messages that says how to write the endpoint if the server does not use TLS.
  [[nodiscard]] std::string plain_hint() const;

 private:
  // The state that this session shares with its OpenSSL callbacks.
  struct Notes {
    int fd = -1;
    // The errno of the last socket operation. If it is 0 after a failed read, the other side has closed the connection.
    int error = 0;
    bool is_certificate_wanted = false;         // Whether the server asked for a client certificate.
    std::shared_ptr<X509> refused_certificate;  // The server or CA certificate that failed verification.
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
