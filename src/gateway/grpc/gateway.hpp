// GrpcGateway serves the API over gRPC. It decodes requests and encodes responses generically, without code for
// individual methods. The Frontend owns it, and it runs on the thread of the client connections.
#pragma once

#include "gateway/grpc/call.hpp"
#include "net/http2/server.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

class GrpcGateway final : public net::Http2Handler {
 public:
  // All objects that are passed in must outlive the gateway. `bodies` is the memory budget for large requests. `others`
  // handles the requests that are not gRPC.
  GrpcGateway(service::Boundary& services, std::size_t message_bytes_max, net::Watchdog& watchdog,
              net::MemoryShare& bodies, net::Http2Handler* others = nullptr)
      : services_(services),
        message_bytes_max_(message_bytes_max),
        watchdog_(watchdog),
        bodies_(bodies),
        others_(others) {}

  net::Awaitable<void> serve(net::Http2Stream* stream) override;
  // Returns a task that serves a unary call without a coroutine, if the request message has arrived together with the
  // headers, as it nearly always does. Otherwise it returns null.
  [[nodiscard]] std::unique_ptr<net::Http2Task> make_task(net::Http2Stream& stream) override;
  // While a member cannot serve clients, it delays new HTTP/2 connections so that gRPC clients use other members.
  // Returns true if this request must be served even then. That applies to HTTP pages, the JSON API, and gRPC's own
  // services, such as its health check.
  [[nodiscard]] bool ends_hold(const net::Http2Stream& stream) const override;
  // Returns true for an operator's request about this member itself: the methods that `etcdctl endpoint status`, `alarm
  // list` and `snapshot save` call.
  [[nodiscard]] bool is_question(const net::Http2Stream& stream) const override;

 private:
  class UnaryTask;

  net::Awaitable<void> serve_unary(net::Http2Stream* stream, const api::Method* method);
  // Serves the streaming calls, and rejects every request whose headers already show that it cannot be served.
  net::Awaitable<void> serve_other(net::Http2Stream* stream);
  net::Awaitable<api::Status> serve_stream(GrpcCall* call, const api::Method* method, service::CallContext* context);
  // Counts a call that is rejected before it reaches the services, and returns `refusal`.
  api::Status refuse(const api::Method& method, api::Status refusal);

  service::Boundary& services_;
  std::size_t message_bytes_max_;
  net::Watchdog& watchdog_;
  net::MemoryShare& bodies_;
  net::Http2Handler* others_;
};

}  // namespace whitewater::gateway
