#include "gateway/http/client_presence.hpp"

#include <utility>

#include "net/event.hpp"
#include "net/race.hpp"
#include "net/socket_util.hpp"

namespace whitewater::gateway {
namespace {

// The delay before the first check whether the client has disconnected. It lets a short request still deliver its
// response to a client that has half-closed the connection.
constexpr base::Duration first_look_delay = base::milliseconds(250);

// Notifies the event `news` when the service calls on_ready() for an HTTP request, or when the request's client has
// disconnected. A timer checks the client's socket periodically. Most requests finish long before the first check, so
// they pay only for arming the timer.
struct Presence final : service::PendingCall::Listener {
  Presence(net::Executor executor, net::Watchdog& watchdog, int socket)
      : news(std::move(executor)), look(watchdog, [this, socket] {
          is_gone = net::has_left(socket);
          is_gone ? news.notify() : look.arm(base::Duration(0));
        }) {
    if (socket >= 0) look.arm(first_look_delay);
  }
  void on_ready() override {
    is_ready = true;
    news.notify();
  }
  net::Awaitable<void> wait_until_gone() {
    while (!is_gone) co_await news.next();
  }

  net::Event news;
  net::Deadline look;
  bool is_ready = false;
  bool is_gone = false;
};

net::Awaitable<bool> finish(service::PendingCall* call) {
  co_await call->finish();
  co_return true;
}

}  // namespace

net::Awaitable<service::OutcomeOrRefusal> await_while_connected(std::unique_ptr<service::PendingCall> call,
                                                                int connection, net::Watchdog* watchdog,
                                                                bool only_reads) {
  Presence presence(co_await net::asio::this_coro::executor, *watchdog, connection);
  // Move the call into a local variable so that it is destroyed before `presence`, its listener. A parameter would be
  // destroyed after it.
  const std::unique_ptr<service::PendingCall> pending = std::move(call);
  pending->begin(presence);
  if (!presence.is_ready) co_await presence.news.next();
  if (!presence.is_ready) net::throw_cancelled();
  if (pending->is_done()) co_return pending->take_outcome();
  if (only_reads || connection < 0) {
    co_await pending->finish();
  } else if (presence.is_gone || !co_await net::race(finish(pending.get()), presence.wait_until_gone())) {
    net::throw_cancelled();
  }
  co_return pending->take_outcome();
}

}  // namespace whitewater::gateway
