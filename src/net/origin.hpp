// Origin: what a connection has proved about its other end. Shared by the connection's requests.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/shared_count.hpp"
#include "base/time.hpp"

namespace whitewater::net {

// Of one connection since it was opened. Its thread counts, and the replica's thread reads.
struct Traffic {
  base::SharedCount received_bytes;
  base::SharedCount sent_bytes;
  base::SharedCount refusals;  // of calls, for want of room
};

// The acknowledgements that an HTTP/2 client has sent for the server's SETTINGS and PINGs. The same threads use them.
struct Acks {
  base::SharedCount count;
  base::SharedCount round_trip_us;  // of the last acknowledged frame
};

struct Origin {
  std::string address{};      // IP address
  std::string common_name{};  // of a client's verified certificate
  bool is_encrypted = false;
  bool has_certificate = false;  // a verified one, of a client or of a member
  bool is_member = false;        // holds the members' secret, or a member's certificate
  bool is_grpc_only = false;     // it came to an address that serves no pages and no JSON
  std::uint16_t port = 0;
  base::Instant opened_at{};
  mutable Traffic traffic{};
  mutable Acks acks{};
};

// What a sick member wants of one HTTP/2 connection.
struct ConnectionOrder {
  enum class Kind : std::uint8_t {
    ping,       // measure the round trip, unless a PING is under way
    reconnect,  // send GOAWAY
    stay_away,  // the same, and keep the client's next connection waiting: it has other endpoints
  };
  std::shared_ptr<const Origin> origin;
  Kind kind = Kind::ping;
};

}  // namespace whitewater::net
