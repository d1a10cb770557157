#include "server/calling_command.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

namespace whitewater::server {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view command_name = "whitewater";  // and whitewater-epoll

// An address as /proc/net/tcp and tcp6 write it: words of the machine's own byte order.
struct End {
  std::string text;
  bool is_v6 = false;
};

End end_of(const sockaddr_storage& address) {
  std::array<std::uint32_t, 4> words{};
  if (address.ss_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(address);
    return {fmt::format("{:08X}:{:04X}", v4.sin_addr.s_addr, ntohs(v4.sin_port))};
  }
  if (address.ss_family != AF_INET6) return {};
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(address);
  std::memcpy(words.data(), &v6.sin6_addr, sizeof words);
  // A socket for both families shows an IPv4 client as a mapped address; the client's own socket is plain IPv4.
  if (IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr)) return {fmt::format("{:08X}:{:04X}", words[3], ntohs(v6.sin6_port))};
  return {fmt::format("{:08X}{:08X}{:08X}{:08X}:{:04X}", words[0], words[1], words[2], words[3], ntohs(v6.sin6_port)),
          true};
}

// "socket:[4711]", as it stands below /proc/PID/fd. Nothing where the client is in another network namespace.
std::optional<std::string> socket_of_client(const End& client, const End& server) {
  std::ifstream table(client.is_v6 ? "/proc/self/net/tcp6" : "/proc/self/net/tcp");
  for (std::string line; std::getline(table, line);) {
    if (line.find(client.text) == std::string::npos) continue;
    std::istringstream fields(line);
    std::string number, local, remote, state, queues, timer, retransmits, user, timeout, inode;
    fields >> number >> local >> remote >> state >> queues >> timer >> retransmits >> user >> timeout >> inode;
    if (user != "0" && user != std::to_string(::geteuid())) continue;  // as at the Unix socket
    if (local == client.text && remote == server.text) return "socket:[" + inode + "]";
  }
  return std::nullopt;
}

// Processes end while they are looked at: what cannot be read is passed over.
template <class Predicate>
bool any_of(const fs::path& folder, Predicate is_wanted) {
  std::error_code error;
  for (fs::directory_iterator item(folder, error); !error && item != fs::directory_iterator(); item.increment(error)) {
    if (is_wanted(item->path())) return true;
  }
  return false;
}

fs::path target_of(const fs::path& link) {
  std::error_code unreadable;
  return fs::read_symlink(link, unreadable);
}

bool holds(const fs::path& process, std::string_view socket) {
  return any_of(process / "fd", [&](const fs::path& descriptor) { return target_of(descriptor) == socket; });
}

}  // namespace

bool is_called_by_command(int connection) {
  sockaddr_storage client{};
  sockaddr_storage server{};
  socklen_t client_bytes = sizeof client;
  socklen_t server_bytes = sizeof server;
  if (::getpeername(connection, reinterpret_cast<sockaddr*>(&client), &client_bytes) != 0) return false;
  if (::getsockname(connection, reinterpret_cast<sockaddr*>(&server), &server_bytes) != 0) return false;
  const auto socket = socket_of_client(end_of(client), end_of(server));
  if (!socket) return false;
  return any_of("/proc", [&](const fs::path& process) {
    const std::string program = target_of(process / "exe").filename();
    return program.starts_with(command_name) && holds(process, *socket);
  });
}

}  // namespace whitewater::server
