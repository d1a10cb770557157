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

std::string read_pairs(api::EncodedPairs&& pairs) {
  std::optional<std::string> bytes = std::move(pairs).read();
  if (!bytes) net::throw_cancelled();
  return std::move(*bytes);
}

void read_pairs(api::Response& response) {
  if (auto* pairs = std::get_if<api::EncodedPairs>(&response)) response = api::Encoded{read_pairs(std::move(*pairs))};
}

net::Awaitable<OutcomeOrRefusal> await_outcome(std::unique_ptr<PendingCall> call) {
  Readiness readiness(co_await boost::asio::this_coro::executor);
  const std::unique_ptr<PendingCall> pending = std::move(call);  // a parameter would outlive its listener
  pending->begin(readiness);
  if (!readiness.is_ready) co_await readiness.event.next();
  if (!pending->is_done()) co_await pending->finish();
  co_return pending->take_outcome();
}

}  // namespace whitewater::service
