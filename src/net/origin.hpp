// Origin: what a connection has proved about its other end. Shared by the connection's requests.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/shared_count.hpp"

namespace whitewater::net {

// Of one connection since it was opened. Its thread counts, and the replica's thread reads.
struct Traffic {
  base::SharedCount received_bytes;
  base::SharedCount sent_bytes;
  base::SharedCount refusals;  // of calls, for want of room
};

struct Origin {
  std::string address{};      // IP address
  std::string common_name{};  // of a client's verified certificate
  bool is_encrypted = false;
  bool has_certificate = false;  // a verified one, of a client or of a member
  bool is_member = false;        // holds the members' secret, or a member's certificate
  bool is_grpc_only = false;     // it came to an address that serves no pages and no JSON
  std::uint16_t port = 0;
  mutable Traffic traffic{};
};

// A connection whose client is to connect anew.
struct Dismissal {
  std::shared_ptr<const Origin> origin;
  bool has_other_endpoints = false;
};

}  // namespace whitewater::net
