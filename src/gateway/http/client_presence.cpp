#include "gateway/http/client_presence.hpp"

#include <sys/socket.h>

#include <cerrno>

namespace whitewater::gateway {
namespace {

constexpr base::Duration look_interval = base::milliseconds(250);

// A client that sends its next request already is still there.
bool is_gone(int connection) {
  char byte = 0;
  const auto got = ::recv(connection, &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return got == 0 || (got < 0 && errno != EAGAIN && errno != EWOULDBLOCK && errno != EINTR);
}

}  // namespace

net::Awaitable<void> wait_until_gone(int connection) {
  // The first look comes late, so that a short call also answers a client that has closed its own half.
  do {
    co_await net::sleep_for(look_interval);
  } while (connection < 0 || !is_gone(connection));
}

}  // namespace whitewater::gateway
