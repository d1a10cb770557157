// This file defines the name of the Unix socket on which a member serves local requests (local_door.hpp). Both the
// member and the commands that run on the same machine use it.
#pragma once

#include <string>

#include "base/ids.hpp"

namespace whitewater::net {

// Returns the name of a member's local Unix socket. The name contains the member's id, so that members on the same
// machine have separate sockets. The leading zero byte puts it in the abstract namespace.
[[nodiscard]] inline std::string local_door_name(base::NodeId member) {
  return std::string(1, '\0') + "whitewater/" + base::to_hex(member);
}

}  // namespace whitewater::net
