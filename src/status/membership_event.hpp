// One change of the members: a line of membership.jsonl, and an item of GET /whitewater/membership. Pure, any thread.
#pragma once

#include "status/fields.hpp"

namespace whitewater::status {

struct MembershipEvent {
  std::uint64_t index = 0;  // of the log entry that made it so
  std::uint64_t term = 0;
  std::int64_t unix_seconds = 0;  // when this member applied it
  std::string kind;               // founded, joined, promoted, demoted, removed, address
  std::string id;                 // of the member, 16 hexadecimal digits
  std::string name;               // its address in the configuration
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
