#include "gateway/context.hpp"

#include "api/grpc_timeout.hpp"

namespace whitewater::gateway {

service::CallContext context_of(const net::HttpHeaders& headers, std::shared_ptr<const net::Origin> origin) {
  // Each field has one name in gRPC, and another one in etcd's JSON gateway.
  const auto get = [&](std::string_view grpc_name, std::string_view http_name) {
    const std::string_view value = headers.get(grpc_name);
    return value.empty() ? headers.get(http_name) : value;
  };
  service::CallContext context;
  context.caller.origin = std::move(origin);
  context.caller.token = get("token", "authorization");
  context.requires_leader = get("hasleader", "grpc-metadata-hasleader") == "true";
  const base::Duration timeout = api::parse_grpc_timeout(headers.get("grpc-timeout"));
  if (timeout > base::Duration{0}) context.deadline = net::now() + timeout;
  return context;
}

}  // namespace whitewater::gateway
