#include "status/door.hpp"

#include "status/fields.hpp"

namespace whitewater::status {

void fields(Fields& io, Door& door) {
  io.require(io.id("id", door.member.value));
  io("takes_logins", door.takes_logins);
  io.sparse("pass", door.pass);
  // Accept only hexadecimal digits, because the client puts `pass` into the URL of a request.
  io.require(door.pass.find_first_not_of("0123456789abcdef") == std::string::npos);
}

std::string encode_door(const Door& door) { return to_json(door) + '\n'; }

std::optional<Door> parse_door(std::string_view json) { return from_json<Door>(json); }

}  // namespace whitewater::status
