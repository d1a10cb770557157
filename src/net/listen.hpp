// Makes listening sockets: on an address, on a name in the kernel's abstract namespace, or on a socket file.
#pragma once

#include <string>

#include "net/socket.hpp"

namespace whitewater::net {

// "[::]" takes IPv4 too, whatever the machine's default is.
[[nodiscard]] base::Result<TcpAcceptor> listen_at(const Executor& executor, const Endpoint& endpoint, int backlog);

// A Unix socket. A name that begins with a zero byte is abstract.
[[nodiscard]] base::Result<TcpAcceptor> listen_at_name(const Executor& executor, const std::string& name, int backlog);

// The file's permissions, which follow the umask, decide who may connect. Replaces the socket of a process that has ended,
// and no other file. FatalError(ExitCode::network) with the cause.
[[nodiscard]] TcpAcceptor bind_socket_file(const Executor& executor, const std::string& path, int backlog);

}  // namespace whitewater::net
