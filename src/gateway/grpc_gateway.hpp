// GrpcGateway: etcd's API over gRPC: a codec around the services, beside JsonCalls. Owned by the server; reactor thread.
#pragma once

#include "gateway/grpc_health.hpp"
#include "gateway/json_calls.hpp"
#include "net/http2/server.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::gateway {

class GrpcGateway final : public net::Http2Handler {
 public:
  // All outlive it. `bodies` counts the memory of long requests. `others` takes the requests that are not gRPC.
  GrpcGateway(Services services, service::Host& host, OperatorView& view, status::ServerMetrics& metrics,
              net::Watchdog& watchdog, net::MemoryShare& bodies, net::Http2Handler* others = nullptr);

  net::Awaitable<void> serve(net::Http2Stream* stream) override;

 private:
  friend struct GrpcMethods;

  net::Awaitable<void> serve_call(net::Http2Stream* stream);

  Services services_;
  service::Host& host_;
  GrpcHealth health_;
  status::ServerMetrics& metrics_;
  net::Watchdog& watchdog_;
  net::MemoryShare& bodies_;
  net::Http2Handler* others_;
};

}  // namespace whitewater::gateway
