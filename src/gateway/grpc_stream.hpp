// GrpcStream: the client's side of a service::StreamMethod over gRPC. Owned by the coroutine that serves the call;
// reactor thread.
#pragma once

#include <boost/system/system_error.hpp>
#include <string>
#include <utility>

#include "gateway/grpc_call.hpp"
#include "gateway/grpc_messages.hpp"
#include "gateway/grpc_watch.hpp"
#include "gateway/long_messages.hpp"
#include "service/stream.hpp"

namespace whitewater::gateway {

template <class Request, class Response>
class GrpcStream final : public service::Stream<Request, Response> {
 public:
  // `call` outlives it.
  explicit GrpcStream(GrpcCall& call) : call_(call) {}

  net::Awaitable<std::optional<Request>> read() override {
    const GrpcCall::Message message = co_await call_.read();
    if (!message) refuse(message.error());
    if (!*message) co_return std::nullopt;
    Request request;
    if (!decode_message(**message, request)) {
      refuse({api::GrpcCode::internal, "grpc: failed to unmarshal the received message"});
    }
    co_return request;
  }

  net::Awaitable<void> write(service::Reply<Response> reply) override {
    if (call_.stream().has_ended()) throw_cancelled();
    if constexpr (std::is_same_v<Response, api::WatchResponse>) {
      co_await write_watch_response(&call_, std::move(reply));
    } else {
      std::string message = GrpcCall::begin_message();
      append_message(reply.header, std::move(reply.response), message);
      call_.write(std::move(message));
      // A slow client holds one message in memory, and nothing more.
      co_await call_.stream().wait_for_room(0);
    }
  }

  [[nodiscard]] base::Duration stalled_for() const override { return call_.stream().stalled_for(); }
  void abort() override { call_.stream().abort(); }

 private:
  [[noreturn]] static void throw_cancelled() {
    throw boost::system::system_error(boost::asio::error::operation_aborted);
  }
  // The method may read in one of its tasks: all of them end.
  [[noreturn]] void refuse(const api::Status& status) {
    if (!call_.stream().has_ended()) call_.end(status);
    call_.stream().cancel_handler();
    throw_cancelled();
  }

  GrpcCall& call_;
};

}  // namespace whitewater::gateway
