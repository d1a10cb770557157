// Origin: what a connection has proved about its other end. A value, shared by the connection's requests.
#pragma once

#include <string>

namespace whitewater::net {

struct Origin {
  std::string address{};      // IP address
  std::string common_name{};  // of a client's verified certificate
  bool is_encrypted = false;
  bool has_certificate = false;  // a verified one, of a client or of a member
  bool is_member = false;        // holds the members' secret, or a member's certificate
  bool is_grpc_only = false;     // it came to an address that serves no pages and no JSON
};

}  // namespace whitewater::net
