#include "server/systemd.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>

namespace whitewater::server {
namespace {

std::string_view notify_socket() {
  const char* variable = std::getenv("NOTIFY_SOCKET");
  return variable == nullptr ? "" : variable;
}

}  // namespace

bool has_service_manager() { return !notify_socket().empty(); }

bool notify_systemd(std::string_view state) {
  const std::string_view path = notify_socket();
  if (path.empty()) return true;
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  if (path.size() >= sizeof address.sun_path) return false;
  path.copy(address.sun_path, path.size());
  if (path.starts_with('@')) address.sun_path[0] = '\0';  // the abstract namespace
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (socket < 0) return false;
  // A line break would begin another assignment.
  state = state.substr(0, state.find('\n'));
  const auto sent =
      ::sendto(socket, state.data(), state.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&address),
               static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size()));
  ::close(socket);
  return sent >= 0;
}

}  // namespace whitewater::server
