// Origin describes the remote end of a connection and what it has proved about its identity. All requests of the
// connection share one Origin.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/shared_count.hpp"
#include "base/time.hpp"

namespace whitewater::net {

// The traffic counters of one connection since it was opened. The connection's thread updates them, and the replica's
// thread reads them.
struct Traffic {
  base::SharedCount received_bytes;
  base::SharedCount sent_bytes;
  // The number of requests that were refused for lack of capacity.
  base::SharedCount refusals;
};

// Statistics about the acknowledgements that an HTTP/2 client has sent for the server's SETTINGS and PING frames. The
// connection's thread updates them, and the replica's thread reads them.
struct Acks {
  base::SharedCount count;
  // The round-trip time of the most recently acknowledged frame.
  base::SharedCount round_trip_us;
};

struct Origin {
  std::string address{};      // The IP address of the remote end.
  std::string common_name{};  // The common name in the client's verified certificate.
  bool is_encrypted = false;
  // True if the remote end, a client or a member, presented a certificate that was verified.
  bool has_certificate = false;
  // True if the remote end proved that it holds the members' shared secret or a member's certificate.
  bool is_member = false;
  // True if the connection arrived at a listen address that serves only gRPC, and no HTTP pages or JSON.
  bool is_grpc_only = false;
  std::uint16_t port = 0;
  base::Instant opened_at{};
  mutable Traffic traffic{};
  mutable Acks acks{};
};

// An instruction for one HTTP/2 client connection. A sick (slow or partitioned) member uses these to move its clients
// to other members.
struct ConnectionOrder {
  enum class Kind : std::uint8_t {
    // Send a PING to measure the round-trip time, unless one is already in flight.
    ping,
    // Send GOAWAY so that the client reconnects.
    reconnect,
    // Send GOAWAY and keep the client's next connection waiting, so that the client uses its other endpoints.
    stay_away,
  };
  std::shared_ptr<const Origin> origin;
  Kind kind = Kind::ping;
};

}  // namespace whitewater::net
