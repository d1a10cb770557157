// GrpcGateway: the API over gRPC. It turns bytes into requests and responses into bytes, and knows no method by name.
// Owned by the Frontend; runs on the thread of the clients' connections.
#pragma once

#include "gateway/grpc/call.hpp"
#include "net/http2/server.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

class GrpcGateway final : public net::Http2Handler {
 public:
  // All outlive it. `bodies` counts the memory of long requests. `others` takes the requests that are not gRPC.
  GrpcGateway(service::Boundary& services, std::size_t message_bytes_max, net::Watchdog& watchdog,
              net::MemoryShare& bodies, net::Http2Handler* others = nullptr)
      : services_(services),
        message_bytes_max_(message_bytes_max),
        watchdog_(watchdog),
        bodies_(bodies),
        others_(others) {}

  net::Awaitable<void> serve(net::Http2Stream* stream) override;
  // For a unary call whose request has arrived with its head, as nearly all do.
  [[nodiscard]] std::unique_ptr<net::Http2Task> make_task(net::Http2Stream& stream) override;
  // Pages, JSON, and gRPC's own services, such as its health check.
  [[nodiscard]] bool ends_hold(const net::Http2Stream& stream) const override;
  // What `etcdctl endpoint status`, `alarm list` and `snapshot save` call.
  [[nodiscard]] bool is_question(const net::Http2Stream& stream) const override;

 private:
  class UnaryTask;

  net::Awaitable<void> serve_unary(net::Http2Stream* stream, const api::Method* method);
  // Streams, and every request that is refused by its head.
  net::Awaitable<void> serve_other(net::Http2Stream* stream);
  net::Awaitable<api::Status> serve_stream(GrpcCall* call, const api::Method* method, service::CallContext* context);
  // For a call that does not reach the services.
  api::Status refuse(const api::Method& method, api::Status refusal);

  service::Boundary& services_;
  std::size_t message_bytes_max_;
  net::Watchdog& watchdog_;
  net::MemoryShare& bodies_;
  net::Http2Handler* others_;
};

}  // namespace whitewater::gateway
