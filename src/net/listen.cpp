#include "net/listen.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <cerrno>
#include <filesystem>

#include "base/error.hpp"

namespace whitewater::net {
namespace {

using UnixEndpoint = asio::local::stream_protocol::endpoint;

error_code last_system_error() { return {errno, boost::system::system_category()}; }

bool set_flag(const base::UniqueFd& socket, int level, int name, int value) {
  return ::setsockopt(socket.get(), level, name, &value, sizeof value) == 0;
}

template <class Address>
base::Result<TcpAcceptor> bind_and_listen(const Executor& executor, base::UniqueFd socket, const Address& address,
                                          int backlog) {
  if (::bind(socket.get(), address.data(), static_cast<socklen_t>(address.size())) != 0) return last_system_error();
  if (::listen(socket.get(), backlog) != 0) return last_system_error();
  return TcpAcceptor::adopt(executor, std::move(socket));
}

bool is_abandoned_socket(const UnixEndpoint& endpoint) {
  std::error_code unreadable;
  if (!std::filesystem::is_socket(endpoint.path(), unreadable)) return false;
  const base::UniqueFd probe(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  return probe.is_open() && ::connect(probe.get(), endpoint.data(), static_cast<socklen_t>(endpoint.size())) != 0 &&
         errno == ECONNREFUSED;
}

}  // namespace

base::Result<TcpAcceptor> listen_at(const Executor& executor, const Endpoint& endpoint, int backlog) {
  base::UniqueFd socket(::socket(endpoint.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!socket.is_open() || !set_flag(socket, SOL_SOCKET, SO_REUSEADDR, 1)) return last_system_error();
  if (endpoint.address() == asio::ip::address_v6::any() && !set_flag(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0)) {
    return last_system_error();
  }
  return bind_and_listen(executor, std::move(socket), endpoint, backlog);
}

base::Result<TcpAcceptor> listen_at_name(const Executor& executor, const std::string& name, int backlog) {
  base::UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!socket.is_open()) return last_system_error();
  return bind_and_listen(executor, std::move(socket), UnixEndpoint(name), backlog);
}

TcpAcceptor bind_socket_file(const Executor& executor, const std::string& path, int backlog) {
  const auto fail = [&](const std::string& why) {
    throw base::FatalError(base::ExitCode::network, "cannot listen on the socket file " + path + ": " + why);
  };
  if (path.size() >= sizeof(sockaddr_un::sun_path)) fail("the path is longer than 107 bytes; choose a shorter one");
  if (is_abandoned_socket(UnixEndpoint(path))) ::unlink(path.c_str());
  auto acceptor = listen_at_name(executor, path, backlog);
  if (acceptor.error() == boost::system::errc::address_in_use) {
    fail("another process listens there, or the file is no socket; choose another path");
  }
  if (!acceptor) {
    fail(acceptor.error().message() + "; its folder must exist, and this user must be allowed to write there");
  }
  return std::move(*acceptor);
}

}  // namespace whitewater::net
