#include "gateway/http/client_presence.hpp"

#include <utility>

#include "net/event.hpp"
#include "net/race.hpp"
#include "net/socket_util.hpp"

namespace whitewater::gateway {
namespace {

// The first look comes late, so that a short call also answers a client that has closed its own half.
constexpr base::Duration first_look_delay = base::milliseconds(250);

// Most calls end long before the first look, so they pay only for arming a Deadline.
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
  const std::unique_ptr<service::PendingCall> pending = std::move(call);  // a parameter would outlive its listener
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
