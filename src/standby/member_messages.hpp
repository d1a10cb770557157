// What the members of a standby ask each other: one question and its answer on the discovery channel.
// Values and a bounded codec. Does not decide anything.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "standby/forwarded_calls.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

// An order is for the leader. Its answer is a status::StandbyLeader.
using MemberQuestion = std::variant<status::StandbyOrder, ForwardedQuestion>;

[[nodiscard]] std::string encode(const MemberQuestion& question);
[[nodiscard]] std::string encode(const status::StandbyLeader& answer);
[[nodiscard]] std::string encode(const ForwardedAnswer& answer);
[[nodiscard]] std::string encode(const Reach& answer);
// Errors of these four: malformed.
[[nodiscard]] base::Result<MemberQuestion> decode_question(std::string_view bytes);
[[nodiscard]] base::Result<status::StandbyLeader> decode_leader(std::string_view bytes);
[[nodiscard]] base::Result<ForwardedAnswer> decode_forwarded(std::string_view bytes, const ForwardedQuestion& question);
[[nodiscard]] base::Result<Reach> decode_reach(std::string_view bytes);

}  // namespace whitewater::standby
