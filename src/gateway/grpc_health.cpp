#include "gateway/grpc_health.hpp"

#include "api/proto/health.pb.h"

namespace whitewater::gateway {
namespace {

namespace pb = ::grpc::health::v1;

constexpr std::string_view check_path = "/grpc.health.v1.Health/Check";
constexpr std::string_view watch_path = "/grpc.health.v1.Health/Watch";
constexpr base::Duration watch_interval = base::milliseconds(200);

}  // namespace

bool GrpcHealth::serves(std::string_view path) { return path == check_path || path == watch_path; }

net::Awaitable<api::Status> GrpcHealth::serve(GrpcCall* call) {
  const GrpcCall::Message message = co_await call->read();
  if (!message) co_return message.error();
  pb::HealthCheckRequest request;
  if (!*message || !request.ParseFromArray((*message)->data(), static_cast<int>((*message)->size()))) {
    co_return api::Status{api::GrpcCode::internal, "the request is no health check"};
  }
  // The member as a whole is what can be asked for.
  if (!request.service().empty()) co_return api::Status{api::GrpcCode::not_found, "unknown service"};
  bool was_ready = status::is_ready(view_.health());
  write_status(*call, was_ready);
  while (call->stream().path() == watch_path) {
    co_await net::sleep_for(watch_interval);
    if (status::is_ready(view_.health()) == was_ready) continue;
    was_ready = !was_ready;
    write_status(*call, was_ready);
    co_await call->stream().wait_for_room(0);
  }
  co_return api::Status{};
}

void GrpcHealth::write_status(GrpcCall& call, bool is_ready) const {
  pb::HealthCheckResponse response;
  response.set_status(is_ready ? pb::HealthCheckResponse::SERVING : pb::HealthCheckResponse::NOT_SERVING);
  std::string message = GrpcCall::begin_message();
  response.AppendToString(&message);
  call.write(std::move(message));
}

}  // namespace whitewater::gateway
