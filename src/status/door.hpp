// What a member tells a command about its Unix socket (net/http/local_door.hpp), for both sides. Anybody may ask: the id is
// in the metrics too, and the probes tell whether there is a leader. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.hpp"

namespace whitewater::status {

inline constexpr std::string_view door_path = "/whitewater/door";
// etcd's Status as a page, because the socket does not serve etcd's API.
inline constexpr std::string_view status_path = "/whitewater/status";

struct Door {
  base::NodeId member;  // names the socket
  bool takes_logins = false;
  // Told at the socket alone. The socket has no TLS, so a caller that is known by its certificate drains over the
  // network, and proves by this that it is beside the member.
  std::string pass{};
};

[[nodiscard]] std::string encode_door(const Door& door);
[[nodiscard]] std::optional<Door> parse_door(std::string_view json);

}  // namespace whitewater::status
