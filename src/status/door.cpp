#include "status/door.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cstdint>
#include <utility>

#include "base/json_fields.hpp"

namespace whitewater::status {

std::string encode_door(const Door& door) {
  boost::json::object object{{"id", base::to_hex(door.member)}, {"takes_logins", door.takes_logins}};
  if (!door.pass.empty()) object["pass"] = door.pass;
  return serialize(object) + '\n';
}

std::optional<Door> parse_door(std::string_view json) {
  boost::system::error_code error;
  const boost::json::value value = boost::json::parse(json, error);
  if (!value.is_object()) return std::nullopt;
  const boost::json::object& object = value.get_object();
  const std::string id = base::text_of(object, "id");
  std::uint64_t member = 0;
  if (std::from_chars(id.data(), id.data() + id.size(), member, 16).ec != std::errc()) return std::nullopt;
  std::string pass = base::text_of(object, "pass");
  // It goes into a request's target.
  if (pass.find_first_not_of("0123456789abcdef") != std::string::npos) return std::nullopt;
  return Door{base::NodeId(member), base::flag_of(object, "takes_logins"), std::move(pass)};
}

}  // namespace whitewater::status
