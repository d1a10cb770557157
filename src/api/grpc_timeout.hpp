// Parses the header in which a client of gRPC or of etcd's gateway states its timeout, such as "Grpc-Timeout: 10S". It
// does no I/O.
#pragma once

#include <string_view>

#include "base/time.hpp"

namespace whitewater::api {

// The upper bound of a parsed timeout. Without it, an eight-digit number of hours would overflow when it is added to
// the current time.
inline constexpr base::Duration grpc_timeout_max = std::chrono::hours(100 * 365 * 24);

// Parses at most eight digits followed by a unit: H, M, S, m (milliseconds), u or n. Returns zero for any other text.
[[nodiscard]] base::Duration parse_grpc_timeout(std::string_view text);

}  // namespace whitewater::api
