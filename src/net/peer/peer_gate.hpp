// PeerGate: what every connection between members asks about TLS, the dialler's side and the acceptor's. This one is a
// member without credentials: plain text for all. The server has its own. Reactor thread.
#pragma once

#include <string>

#include "net/peer/handshake.hpp"
#include "net/tls_context.hpp"

namespace whitewater::net {

class PeerGate {
 public:
  virtual ~PeerGate() = default;
  // Null without credentials.
  [[nodiscard]] virtual SharedContext tls() const { return nullptr; }
  // To a peer that has answered TLS with plain text.
  [[nodiscard]] virtual bool may_dial_plain() const { return true; }
  [[nodiscard]] virtual bool accepts_plain() const { return true; }
  [[nodiscard]] virtual Closure closure() const { return {}; }
  // After each handshake that has succeeded, on either side.
  virtual void on_met(const PeerInfo& /*peer*/) {}
  // A dial has failed because of the credentials of either side.
  virtual void on_distrust(const std::string& /*address*/, const std::string& /*cause*/) {}
};

[[nodiscard]] inline PeerGate* plain_gate() {
  static PeerGate gate;
  return &gate;
}

}  // namespace whitewater::net
