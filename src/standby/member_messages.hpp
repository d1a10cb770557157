// The requests and responses that the members of a standby exchange on the discovery channel. This file has only the
// value types and a codec with size limits, and makes no decisions.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "standby/forwarded_calls.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

// A request from one member to another. A StandbyOrder goes to the leader, which responds with a status::StandbyLeader.
using MemberQuestion = std::variant<status::StandbyOrder, ForwardedQuestion>;

[[nodiscard]] std::string encode(const MemberQuestion& question);
[[nodiscard]] std::string encode(const status::StandbyLeader& answer);
[[nodiscard]] std::string encode(const ForwardedAnswer& answer);
[[nodiscard]] std::string encode(const Reach& answer);
// These four decoders return the error `malformed` for invalid input.
[[nodiscard]] base::Result<MemberQuestion> decode_question(std::string_view bytes);
[[nodiscard]] base::Result<status::StandbyLeader> decode_leader(std::string_view bytes);
[[nodiscard]] base::Result<ForwardedAnswer> decode_forwarded(std::string_view bytes, const ForwardedQuestion& question);
[[nodiscard]] base::Result<Reach> decode_reach(std::string_view bytes);

}  // namespace whitewater::standby
