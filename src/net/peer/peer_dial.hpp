// Dialling a peer: connect, TLS if `gate` has it, the hello, the answer. Used by PeerLink for its lasting connections and by
// rpc::Client for its calls. Every wait is bounded by `timeout`.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "net/peer/frame_stream.hpp"
#include "net/peer/peer_gate.hpp"

namespace whitewater::net {

struct DialedPeer {
  PeerInfo peer;
  std::unique_ptr<FrameStream> stream;
  Endpoint endpoint{};
};
// Connected, or refused by the peer with a reason. Failures of the network are the Result's error.
using DialOutcome = std::variant<DialedPeer, Refusal>;

// Small TCP segments pass a path whose MTU is wrong and that sends no ICMP. The dialler's choice holds in both directions.
enum class Segments : std::uint8_t { usual, small };

Awaitable<base::Result<DialOutcome>> dial_peer(Endpoint endpoint, Hello hello, base::Duration timeout,
                                               PeerGate* gate = plain_gate(), Segments segments = Segments::usual);

// Tries each address in turn, at most 8, until one shakes hands, because a name may still lead to where the peer was
// before. Otherwise returns the last one's error, or its refusal as an Errc; not_found without addresses. `on_refused`
// is called with every refusal.
Awaitable<base::Result<DialedPeer>> dial_any(std::vector<Endpoint> endpoints, Hello hello, base::Duration timeout,
                                             PeerGate* gate, std::function<void(const Refusal&)> on_refused = {},
                                             Segments segments = Segments::usual);

}  // namespace whitewater::net
