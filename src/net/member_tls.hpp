// The TLS by which members prove themselves to each other: version 1.3, both sides with a certificate. A shared secret
// stands for a key that follows from it, so there is nothing to renew. ALPN names the credentials that a side has, so
// two members can talk as long as they share one (docs/internals/wire-protocol.md). One context serves both roles.
// Reads no file and opens no socket.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::net {

// Whoever sees a handshake can try guesses of the secret at home.
inline constexpr std::size_t member_secret_bytes_min = 32;
inline constexpr std::size_t member_secrets_max = 8;

// Which certificates of the authorities are those of members. The own one always is.
struct MemberNames {
  std::vector<std::string> allowed_common_names{};
  std::vector<std::string> allowed_hosts{};
  // Counts when both lists are empty: the hosts of the members as of now. Called during a handshake.
  std::function<std::vector<std::string>()> known_hosts{};
  bool takes_any_dialler = false;  // known_hosts is only for the members that this one dials
};

[[nodiscard]] TlsContext make_member_tls(const TlsTexts& texts, MemberNames names = {});

// Why a handshake of members has failed. `error` is OpenSSL's.
[[nodiscard]] std::string explain_member_failure(const SSL* connection, unsigned long error);

}  // namespace whitewater::net
