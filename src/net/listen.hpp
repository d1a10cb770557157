// These functions create listening sockets: on a TCP address, on a Unix socket in the kernel's abstract namespace, or
// on a socket file.
#pragma once

#include <string>

#include "net/socket.hpp"

namespace whitewater::net {

// Listens on a TCP endpoint. The address "[::]" also accepts IPv4 connections, regardless of the machine's default.
[[nodiscard]] base::Result<TcpAcceptor> listen_at(const Executor& executor, const Endpoint& endpoint, int backlog);

// Listens on a Unix socket. A name that begins with a zero byte is in the abstract namespace.
[[nodiscard]] base::Result<TcpAcceptor> listen_at_name(const Executor& executor, const std::string& name, int backlog);

// Listens on a Unix socket file. The file's permissions follow the umask and decide who may connect. A stale socket
// that an exited process left at `path` is replaced, but no other file is. Throws FatalError(ExitCode::network) with
// the cause on failure.
[[nodiscard]] TcpAcceptor bind_socket_file(const Executor& executor, const std::string& path, int backlog);

}  // namespace whitewater::net
