#include "discovery/peer_source.hpp"

#include <boost/asio/this_coro.hpp>

#include "net/timer.hpp"

namespace whitewater::discovery {

net::Awaitable<std::optional<Replicas>> PeerSource::replicas() { co_return std::nullopt; }

net::Awaitable<void> PeerSource::run() {
  net::Timer never(co_await boost::asio::this_coro::executor);
  co_await never.async_wait(net::use_awaitable);
}

}  // namespace whitewater::discovery
