#include "net/socket_file.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <cerrno>
#include <filesystem>

#include "base/error.hpp"

namespace whitewater::net {
namespace {

using Unix = asio::local::stream_protocol;

bool is_abandoned_socket(const Unix::endpoint& endpoint) {
  std::error_code unreadable;
  if (!std::filesystem::is_socket(endpoint.path(), unreadable)) return false;
  const int probe = ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (probe < 0) return false;
  const bool is_refused =
      ::connect(probe, endpoint.data(), static_cast<socklen_t>(endpoint.size())) != 0 && errno == ECONNREFUSED;
  ::close(probe);
  return is_refused;
}

}  // namespace

TcpAcceptor bind_socket_file(const Executor& executor, const std::string& path, int backlog) {
  const auto fail = [&](const std::string& why) {
    throw base::FatalError(base::ExitCode::network, "cannot listen on the socket file " + path + ": " + why);
  };
  if (path.size() >= sizeof(sockaddr_un::sun_path)) fail("the path is longer than 107 bytes; choose a shorter one");
  const Unix::endpoint endpoint(path);
  if (is_abandoned_socket(endpoint)) ::unlink(path.c_str());
  asio::basic_socket_acceptor<Unix, Executor> acceptor(executor);
  error_code error;
  acceptor.open({}, error);
  if (!error) acceptor.bind(endpoint, error);
  if (!error) acceptor.listen(backlog, error);
  if (error == boost::system::errc::address_in_use) {
    fail("another process listens there, or the file is no socket; choose another path");
  }
  if (error) fail(error.message() + "; its folder must exist, and this user must be allowed to write there");
  return {executor, Tcp::v4(), acceptor.release()};
}

}  // namespace whitewater::net
