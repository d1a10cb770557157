#include "gateway/grpc_range.hpp"

#include <limits>

#include "gateway/long_messages.hpp"

namespace whitewater::gateway {
namespace {

// The size has 32 bits, and the fields around the pairs take some bytes.
constexpr std::uint64_t pairs_bytes_max = std::numeric_limits<std::uint32_t>::max() - 1024;

}  // namespace

net::Awaitable<api::Status> write_long_range(GrpcCall* call, service::Reply<service::RangeAnswer> reply) {
  service::PairReader& pairs = *reply.response.pairs;
  const auto pairs_bytes = co_await pairs.measure(range_pair_bytes, pairs_bytes_max);
  if (!pairs_bytes) co_return pairs_bytes.error();
  RangeFrame frame(reply.header, pairs.summary());
  call->begin_long_message(frame.head.size() + *pairs_bytes + frame.tail.size());
  call->stream().set_urgency(net::Http2Urgency::bulk);
  std::string part = std::move(frame.head);
  while (true) {
    const auto taken = co_await pairs.take();
    if (!taken) {
      // The message has begun, so that its client can be told only by a reset.
      call->stream().cancel_handler();
      co_await net::sleep_for({});
    }
    if (taken->empty()) break;
    for (const kv::KeyValue& pair : *taken) append_range_pair(pair, part);
    co_await call->write_part(std::exchange(part, {}));
  }
  co_await call->write_part(part + frame.tail);
  co_return api::Status{};
}

}  // namespace whitewater::gateway
