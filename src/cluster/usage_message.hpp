// This header has the codec for the reply to rpc::usage or rpc::load, which `whitewater top` sends to every member. The
// request consists of only the message header. All sizes in the reply are limited.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "rpc/kinds.hpp"
#include "status/top.hpp"

namespace whitewater::cluster {

// The maximum number of top clients that a member reports for each measure of load (see status::busiest_of).
inline constexpr std::size_t told_clients_max = 50;

[[nodiscard]] std::string encode(rpc::Kind kind, const status::MemberUsage& usage);
// Decodes the reply to either rpc::usage or rpc::load. Fails with `malformed`.
[[nodiscard]] base::Result<status::MemberUsage> decode_usage(std::string_view bytes);

}  // namespace whitewater::cluster
