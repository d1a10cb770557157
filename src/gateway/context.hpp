// What the head of a request says about its call, the same for gRPC and for HTTP. Any thread.
#pragma once

#include <memory>

#include "net/http/message.hpp"
#include "service/call/call.hpp"

namespace whitewater::gateway {

// The caller, its deadline, and whether it requires a leader. A request of another site's page gets no identity from the
// connection's certificate.
[[nodiscard]] service::CallContext context_of(const net::HttpHeaders& headers,
                                              std::shared_ptr<const net::Origin> origin);

}  // namespace whitewater::gateway
