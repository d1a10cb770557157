// What the head of a request says about its call, the same for gRPC and for HTTP. Any thread.
#pragma once

#include <memory>

#include "net/http/message.hpp"
#include "service/call.hpp"

namespace whitewater::gateway {

// The caller, its deadline, and whether it requires a leader.
[[nodiscard]] service::CallContext context_of(const net::HttpHeaders& headers,
                                              std::shared_ptr<const net::Origin> origin);

}  // namespace whitewater::gateway
