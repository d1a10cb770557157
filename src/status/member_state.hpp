// The role of a member and the state of its peer TLS, as members report them to each other and to `whitewater members`.
// The names are part of the JSON of GET /whitewater/members. The code does no I/O and may run on any thread.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace whitewater::status {

enum class MemberRole : std::uint8_t {
  unreported,
  leader,
  follower,
  pre_candidate,
  candidate,
  learner,
  joining,
  damaged,      // The member's data is damaged, and it waits for a repair before it starts its replica.
  unreachable,  // The member did not respond to the member that built the table of members.
  unknown,      // A later version has reported a role that this version does not know.
};
inline constexpr std::array<std::string_view, 10> member_role_names{
    "", "leader", "follower", "pre-candidate", "candidate", "learner", "joining", "damaged", "unreachable", "unknown"};

enum class PeerTls : std::uint8_t {
  unreported,
  off,   // The member has neither a secret nor a certificate for its peers.
  open,  // The member accepts TLS and plain text from its peers.
  // An operator has re-enabled plain text between members, but this member has not yet stored that change durably.
  opening,
  closed,   // The member accepts only TLS from its peers.
  unknown,  // A later version has reported a state that this version does not know.
};
inline constexpr std::array<std::string_view, 6> peer_tls_names{"", "off", "open", "opening", "closed", "unknown"};

[[nodiscard]] constexpr std::string_view describe(MemberRole role) {
  return member_role_names.at(static_cast<std::size_t>(role));
}
[[nodiscard]] constexpr std::string_view describe(PeerTls state) {
  return peer_tls_names.at(static_cast<std::size_t>(state));
}

}  // namespace whitewater::status
