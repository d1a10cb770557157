// This file sets up the mutual TLS 1.3 with which members authenticate each other. A member uses either a certificate
// from a CA or a key that is derived from a shared secret, which never needs renewal. Each side lists its credentials
// as ALPN protocols, so two members can connect as long as they have one credential in common
// (docs/internals/wire-protocol.md). One context serves for both accepting and dialling. The code reads no files and
// opens no sockets.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::net {

// The minimum length of the members' shared secret. It must be long because anyone who observes a handshake can try to
// guess the secret offline.
inline constexpr std::size_t member_secret_bytes_min = 32;
inline constexpr std::size_t member_secrets_max = 8;

// The rules that decide which certificates from the trusted CAs belong to members. This member's own certificate is
// always accepted.
struct MemberNames {
  std::vector<std::string> allowed_common_names{};
  std::vector<std::string> allowed_hosts{};
  // Returns the hosts of the current members. It is called during a handshake, and only if both allow lists are empty.
  std::function<std::vector<std::string>()> known_hosts{};
  // If true, `known_hosts` is checked only on connections that this member dials, and not on those that it accepts.
  bool takes_any_dialler = false;
};

[[nodiscard]] TlsContext make_member_tls(const TlsTexts& texts, MemberNames names = {});

// Returns a message that explains why a TLS handshake between members failed. `error` is OpenSSL's error code.
[[nodiscard]] std::string explain_member_failure(const SSL* connection, unsigned long error);

}  // namespace whitewater::net
