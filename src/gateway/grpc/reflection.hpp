// GrpcReflection: tells clients such as grpcurl which services there are, and of which messages. Owned by the gateway;
// reactor thread.
#pragma once

#include <string_view>

#include "gateway/grpc/call.hpp"

namespace whitewater::gateway {

class GrpcReflection {
 public:
  [[nodiscard]] static bool serves(std::string_view path);
  static net::Awaitable<api::Status> serve(GrpcCall* call);
};

}  // namespace whitewater::gateway
