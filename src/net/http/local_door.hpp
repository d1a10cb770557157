// LocalDoor: the HTTP server's door for processes of this machine, or of this pod. The source address cannot tell them:
// behind a sidecar proxy or a port-forward every client seems to come from the loopback. This door is a Unix socket in
// the kernel's abstract namespace, which belongs to the network namespace: processes that share this one's loopback
// find it, and no proxy forwards to it. It is not a file, so a crash leaves nothing behind, the folder's path cannot be
// too long, and no copy of the data holds one. It has no permissions either, so the door asks the kernel who calls,
// and serves this process's user and root. Owned by the server; reactor thread.
#pragma once

#include <string>

#include "base/ids.hpp"
#include "base/log_line.hpp"
#include "net/http/local_door_name.hpp"
#include "net/http/server.hpp"
#include "net/task_group.hpp"

namespace whitewater::net {

class LocalDoor {
 public:
  // If the socket cannot be opened a log line says so, and run() returns at once.
  LocalDoor(Executor executor, base::NodeId member, HttpServer& server, base::LogSink& sink);
  // Accepts and serves until cancelled.
  Awaitable<void> run();

 private:
  Awaitable<void> accept_loop();

  HttpServer& server_;
  TcpAcceptor acceptor_;
  TaskGroup connections_;
};

}  // namespace whitewater::net
