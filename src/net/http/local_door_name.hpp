// The name of a member's Unix socket (local_door.hpp), for the member and for the commands beside it. Pure.
#pragma once

#include <string>

#include "base/ids.hpp"

namespace whitewater::net {

// It follows from the member's id, so that members on one machine have sockets of their own. The leading zero makes it
// abstract.
[[nodiscard]] inline std::string local_door_name(base::NodeId member) {
  return std::string(1, '\0') + "whitewater/" + base::to_hex(member);
}

}  // namespace whitewater::net
