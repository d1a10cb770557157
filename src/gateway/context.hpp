// This file derives a request's context from its header fields, in the same way for gRPC and HTTP. Any thread may call
// it.
#pragma once

#include <memory>

#include "net/http/message.hpp"
#include "service/call/call.hpp"

namespace whitewater::gateway {

// Returns the request's caller, its deadline, and whether it requires a leader. If a browser sends the request on
// behalf of another site's page, the connection's client certificate is not used as the caller's identity.
[[nodiscard]] service::CallContext context_of(const net::HttpHeaders& headers,
                                              std::shared_ptr<const net::Origin> origin);

}  // namespace whitewater::gateway
