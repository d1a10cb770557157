#include "service/call/boundary.hpp"

#include <boost/asio/this_coro.hpp>
#include <utility>

#include "net/event.hpp"

namespace whitewater::service {
namespace {

struct Readiness final : PendingCall::Listener {
  explicit Readiness(net::Executor executor) : event(std::move(executor)) {}
  void on_ready() override {
    is_ready = true;
    event.notify();
  }

  net::Event event;
  bool is_ready = false;
};

}  // namespace

net::Awaitable<OutcomeOrRefusal> Boundary::call(const api::Method* method, api::Request* request,
                                                CallContext* context) {
  Readiness readiness(co_await boost::asio::this_coro::executor);
  const std::unique_ptr<PendingCall> pending = open(*method, *request, *context, readiness);
  pending->begin();
  if (!readiness.is_ready) co_await readiness.event.next();
  if (!pending->is_done()) co_await pending->finish();
  co_return pending->take_outcome();
}

}  // namespace whitewater::service
