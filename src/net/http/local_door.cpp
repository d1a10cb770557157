#include "net/http/local_door.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <utility>

#include "net/listen.hpp"
#include "net/refusals.hpp"

namespace whitewater::net {
namespace {

// More connections than this are closed at once: no machine or pod needs as many.
constexpr std::size_t connections_max = 32;
constexpr base::Duration accept_pause = base::milliseconds(100);  // after a shortage, which must not spin

bool is_own_user_or_root(int connection) {
  ucred caller{};
  socklen_t size = sizeof caller;
  if (::getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &caller, &size) != 0) return false;
  return caller.uid == 0 || caller.uid == ::geteuid();
}

}  // namespace

LocalDoor::LocalDoor(Executor executor, base::NodeId member, HttpServer& server, base::LogSink& sink)
    : server_(server), acceptor_(executor), connections_(executor) {
  if (auto listening = listen_at_name(executor, local_door_name(member), static_cast<int>(connections_max))) {
    acceptor_ = std::move(*listening);
  } else {
    sink.warn("net", "cannot open the Unix socket for this member's own machine: `whitewater drain` may be refused",
              {{"cause", listening.error().message()}});
  }
}

Awaitable<void> LocalDoor::run() {
  if (!acceptor_.is_open()) co_return;
  connections_.spawn(accept_loop());
  co_await connections_.join();
}

Awaitable<void> LocalDoor::accept_loop() {
  while (true) {
    auto [error, accepted] = co_await acceptor_.async_accept(as_result);
    if (is_cancelled(error)) co_return;
    if (error) {
      co_await sleep_for(accept_pause);
      continue;
    }
    const bool is_full = connections_.running_count() > connections_max;
    if (is_full || !is_own_user_or_root(accepted.native_handle())) {
      ++count_of(is_full ? RefusalKind::connection_limit : RefusalKind::connection_not_admitted);
      continue;
    }
    connections_.spawn(server_.serve_local(std::move(accepted)));
  }
}

}  // namespace whitewater::net
