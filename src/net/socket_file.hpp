// Listens on a Unix socket file. The file's permissions, which follow the umask, decide who may connect.
#pragma once

#include <string>

#include "net/reactor.hpp"

namespace whitewater::net {

// The servers read and write a TcpSocket, whatever kind of stream its descriptor is, so this acceptor has no endpoint.
// Replaces the socket of a process that has ended, and no other file. FatalError(ExitCode::network) with the cause.
[[nodiscard]] TcpAcceptor bind_socket_file(const Executor& executor, const std::string& path, int backlog);

}  // namespace whitewater::net
