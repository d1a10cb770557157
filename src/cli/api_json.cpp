#include "cli/api_json.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <limits>

#include "api/json/base64.hpp"
#include "base/json_fields.hpp"

namespace whitewater::cli {

std::optional<boost::json::value> parse_json(std::string_view body) {
  boost::system::error_code code;
  boost::json::value document = boost::json::parse(body, code);
  if (code) return std::nullopt;
  return document;
}

std::optional<boost::json::object> parse_json_object(std::string_view body) {
  auto document = parse_json(body);
  if (!document || !document->is_object()) return std::nullopt;
  return std::move(document->get_object());
}

// Whitewater's own endpoints print JSON numbers.
std::int64_t int64_of(const boost::json::object& object, std::string_view key) {
  const boost::json::value* value = object.if_contains(key);
  if (value == nullptr) return 0;
  if (value->is_int64()) return value->get_int64();
  if (value->is_uint64()) {
    return static_cast<std::int64_t>(
        std::min(value->get_uint64(), static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())));
  }
  std::int64_t number = 0;
  if (value->is_string()) {
    const auto& text = value->get_string();
    std::from_chars(text.data(), text.data() + text.size(), number);
  }
  return number;
}

std::uint64_t id_of(const boost::json::object& object, std::string_view key) {
  const boost::json::value* value = object.if_contains(key);
  std::uint64_t id = 0;
  if (value == nullptr || !value->is_string()) return id;
  const auto& text = value->get_string();
  std::from_chars(text.data(), text.data() + text.size(), id);
  return id;
}

std::string bytes_of(const boost::json::object& object, std::string_view key) {
  return decode_base64(base::text_of(object, key)).value_or("");
}

const boost::json::object* object_of(const boost::json::object& object, std::string_view key) {
  const boost::json::value* value = object.if_contains(key);
  return value == nullptr ? nullptr : value->if_object();
}

const boost::json::array* array_of(const boost::json::object& object, std::string_view key) {
  const boost::json::value* value = object.if_contains(key);
  return value == nullptr ? nullptr : value->if_array();
}

std::string encode_base64(std::string_view bytes) {
  std::string text;
  api::append_base64(text, bytes);
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  std::string bytes;
  if (!api::decode_base64(text, bytes)) return std::nullopt;
  return bytes;
}

}  // namespace whitewater::cli
