// How long a caller waits for its answer, as gRPC and etcd's gateway state it: "Grpc-Timeout: 10S". Pure.
#pragma once

#include <string_view>

#include "base/time.hpp"

namespace whitewater::api {

// Eight digits of hours would overflow when they are added to the clock.
inline constexpr base::Duration grpc_timeout_max = std::chrono::hours(100 * 365 * 24);

// At most eight digits and a unit: H, M, S, m (milliseconds), u or n. Zero for any other text.
[[nodiscard]] base::Duration parse_grpc_timeout(std::string_view text);

}  // namespace whitewater::api
