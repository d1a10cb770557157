#include "service/call/boundary.hpp"

#include <boost/asio/this_coro.hpp>
#include <utility>

#include "net/event.hpp"
#include "service/damage.hpp"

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

boost::system::result<std::string, api::Status> read_pairs(api::EncodedPairs&& pairs) {
  try {
    std::optional<std::string> bytes = std::move(pairs).read();
    if (!bytes) net::throw_cancelled();
    return std::move(*bytes);
  } catch (const kv::StoreDamage&) {
    return refuse_for_damage();
  }
}

std::optional<api::Status> read_pairs(api::Response& response) {
  auto* pairs = std::get_if<api::EncodedPairs>(&response);
  if (pairs == nullptr) return std::nullopt;
  auto bytes = read_pairs(std::move(*pairs));
  if (!bytes) return bytes.error();
  response = api::Encoded{std::move(*bytes)};
  return std::nullopt;
}

void read_pairs(OutcomeOrRefusal& outcome) {
  if (!outcome) return;
  if (auto refused = read_pairs(outcome->response)) outcome = std::move(*refused);
}

net::Awaitable<boost::system::result<std::string, api::Status>> read_chunk(Chunks* chunks) {
  Chunks::Next chunk = co_await chunks->next();
  if (!chunk) co_return chunk.error();
  co_return read_pairs(std::move(*chunk));
}

net::Awaitable<OutcomeOrRefusal> await_outcome(std::unique_ptr<PendingCall> call) {
  Readiness readiness(co_await boost::asio::this_coro::executor);
  // Move the call into a local variable, so that it is destroyed before its listener `readiness`. A parameter would
  // outlive the listener.
  const std::unique_ptr<PendingCall> pending = std::move(call);
  pending->begin(readiness);
  if (!readiness.is_ready) co_await readiness.event.next();
  if (!pending->is_done()) co_await pending->finish();
  co_return pending->take_outcome();
}

}  // namespace whitewater::service
