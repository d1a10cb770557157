#include "status/fields.hpp"

#include <boost/json/serialize.hpp>
#include <charconv>

#include "base/ids.hpp"

namespace whitewater::status {

bool Fields::id(std::string_view name, std::uint64_t& value) {
  std::string text = base::to_hex(value);
  if (!(*this)(name, text)) return false;
  return !is_reading() || std::from_chars(text.data(), text.data() + text.size(), value, 16).ec == std::errc();
}

void Fields::bytes(std::string_view name, std::string& value) {
  if (!is_reading()) return out_->bytes_field(name, value);
  if (std::string text; (*this)(name, text) && !api::decode_base64(text, value)) value.clear();
}

void Fields::raw(std::string_view name, std::string& json) {
  if (!is_reading() && !json.empty()) out_->key(name).raw(json);
  if (is_reading() && in_->contains(name) && in_->at(name).is_object()) json = serialize(in_->at(name));
}

}  // namespace whitewater::status
