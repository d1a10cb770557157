#include "service/kv/read_pacer.hpp"

#include "net/pacer.hpp"

namespace whitewater::service {
namespace {

// Holds the net::Pacer that limits how much time long range reads may take in each turn of the reactor's event loop. It
// is an Asio service, so that it lives exactly as long as the reactor.
struct ReadPacer final : boost::asio::io_context::service {
  static inline boost::asio::io_context::id id;

  explicit ReadPacer(boost::asio::io_context& reactor)
      : boost::asio::io_context::service(reactor), pacer(reactor.get_executor()) {}

  net::Pacer pacer;
};

}  // namespace

net::Awaitable<void> wait_for_read_slice(base::Flow flow) {
  const net::Executor executor = co_await boost::asio::this_coro::executor;
  net::Pacer::Signal slice(boost::asio::use_service<ReadPacer>(executor.context()).pacer, flow);
  slice.notify();
  co_await slice.wait();
}

}  // namespace whitewater::service
