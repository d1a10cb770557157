// These timeouts define how long a member waits for an unreachable client. None of them may be shorter than etcd's
// (docs/api.md#time-outs). If the member drops a connection during a network outage, the client is not notified. A
// client that only watches sends nothing, so it could wait for events forever.
#pragma once

#include "base/time.hpp"

namespace whitewater::net {

// The longest time that a member waits for a client to make any progress. It is slightly longer than etcd waits: etcd
// relies on Linux, which closes a connection after about 15.5 minutes of unanswered retransmissions.
inline constexpr base::Duration client_patience = base::seconds(16 * 60);
// The timeout for a new connection's first bytes, for its TLS handshake, and for the header of an HTTP/1.1 request.
// etcd uses the same value.
inline constexpr base::Duration greeting_patience = base::seconds(5 * 60);
// The shorter timeout that replaces `client_patience` and `greeting_patience` while other clients need the connection's
// slot or memory.
inline constexpr base::Duration crowded_patience = base::seconds(30);

}  // namespace whitewater::net
