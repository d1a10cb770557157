// What a member asks another one for `whitewater top`: one question and its answer on the discovery channel, between members
// that speak peer protocol 7. Values and a bounded codec. Does not decide anything.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "status/top.hpp"

namespace whitewater::cluster {

// Of each measure; see status::busiest_of.
inline constexpr std::size_t told_clients_max = 50;

[[nodiscard]] std::string encode_usage_question();
[[nodiscard]] inline bool is_usage_question(std::string_view bytes) { return bytes == encode_usage_question(); }

[[nodiscard]] std::string encode(const status::MemberUsage& usage);
// Errors: malformed.
[[nodiscard]] base::Result<status::MemberUsage> decode_usage(std::string_view bytes);

}  // namespace whitewater::cluster
