// How long a member waits for a client whose network has failed. A client that holds a quiet watch sends nothing, so it never learns
// that its connection was dropped during an outage. No limit may therefore be shorter than etcd's (docs/api.md#time-outs).
#pragma once

#include "base/time.hpp"

namespace whitewater::net {

// The longest wait for any progress of a client. At etcd it is Linux that gives up, after about 15.5 minutes of retransmissions.
inline constexpr base::Duration client_patience = base::seconds(16 * 60);
// The limit for a new connection's first bytes, its TLS handshake, and the header of an HTTP/1.1 request. It is etcd's.
inline constexpr base::Duration greeting_patience = base::seconds(5 * 60);
// The limit that replaces both while other clients need the connection's slot or memory.
inline constexpr base::Duration crowded_patience = base::seconds(30);

}  // namespace whitewater::net
