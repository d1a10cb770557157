// The response to GET /whitewater/door, which tells a command-line client how to use the member's local Unix socket.
// The code calls that socket the door (net/http/local_door.hpp). Both the member and the client use these functions,
// which do no I/O.
//
// The path needs no authentication. Over the network it returns only the member's id and whether logins work now.
// Anybody can already learn that from /metrics and /readyz.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.hpp"

namespace whitewater::status {

inline constexpr std::string_view door_path = "/whitewater/door";
// This path serves etcd's Status response as an HTTP page, because the local Unix socket does not serve etcd's API.
inline constexpr std::string_view status_path = "/whitewater/status";

struct Door {
  base::NodeId member;  // The member's id, from which the name of its Unix socket is derived.
  bool takes_logins = false;
  // A secret that the member reveals only over its Unix socket. The socket has no TLS, so a client that authenticates
  // with a certificate has to send its drain request over the network. The client includes this secret to prove that it
  // runs on the member's machine.
  std::string pass{};
};

[[nodiscard]] std::string encode_door(const Door& door);
[[nodiscard]] std::optional<Door> parse_door(std::string_view json);

}  // namespace whitewater::status
