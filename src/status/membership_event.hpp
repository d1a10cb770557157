// MembershipEvent describes one change of the cluster's membership. It is stored as a line of membership.jsonl, and
// returned as an item of GET /whitewater/membership. The code does no I/O and may run on any thread.
#pragma once

#include "status/fields.hpp"

namespace whitewater::status {

struct MembershipEvent {
  std::uint64_t index = 0;  // The index of the log entry that made the change.
  std::uint64_t term = 0;
  std::int64_t unix_seconds = 0;  // The time at which this member applied the change.
  // The kind of change: "founded" (an initial member), "joined", "promoted", "demoted", "removed" or "address".
  std::string kind;
  std::string id;    // The id of the affected member, as 16 hexadecimal digits.
  std::string name;  // The affected member's name in the Raft configuration, which is its address.
  std::string reason;
};

inline void fields(Fields& io, MembershipEvent& event) {
  io("index", event.index);
  io("term", event.term);
  io("time", event.unix_seconds);
  io("kind", event.kind);
  io("id", event.id);
  io("name", event.name);
  io("reason", event.reason);
  io.require(event.index != 0 && !event.kind.empty());
}

}  // namespace whitewater::status
