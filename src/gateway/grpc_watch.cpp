#include "gateway/grpc_watch.hpp"

#include "gateway/long_messages.hpp"

namespace whitewater::gateway {
namespace {

// Messages up to here are copied, so that several of them leave in one write.
constexpr std::size_t copied_bytes_max = 1UL << 10;

}  // namespace

net::Awaitable<void> write_watch_response(GrpcCall* call, service::Reply<api::WatchResponse> reply) {
  Sized<api::WatchEncoder> message = protobuf_watch_encoder(reply.header, reply.response);
  net::ByteSource source([&message] { return message.encoder.next(); });
  if (!reply.response.is_continuation) {
    if (reply.response.later_bytes == 0 && message.size_bytes <= copied_bytes_max) {
      std::string bytes = GrpcCall::begin_message();
      bytes.reserve(bytes.size() + message.size_bytes);
      source.fill(bytes, bytes.size() + message.size_bytes);
      call->write(std::move(bytes));
      co_return co_await call->stream().wait_for_room(copied_bytes_max);
    }
    call->begin_long_message(message.size_bytes);
  }
  co_await call->stream().write_from(&source);
}

}  // namespace whitewater::gateway
