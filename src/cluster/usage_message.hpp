// The answer to rpc::usage or rpc::load, which `whitewater top` asks of every member. The request is its head alone. A bounded codec.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "rpc/kinds.hpp"
#include "status/top.hpp"

namespace whitewater::cluster {

// Of each measure; see status::busiest_of.
inline constexpr std::size_t told_clients_max = 50;

[[nodiscard]] std::string encode(rpc::Kind kind, const status::MemberUsage& usage);
// Of either kind. Errors: malformed.
[[nodiscard]] base::Result<status::MemberUsage> decode_usage(std::string_view bytes);

}  // namespace whitewater::cluster
