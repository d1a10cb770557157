#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "api/json/base64.hpp"
#include "api/json/codec.hpp"
#include "api/json/reader.hpp"
#include "base/assert.hpp"
#include "base/protobuf.hpp"

namespace whitewater::api {
namespace {

using Kind = FieldType::Kind;
using Token = JsonReader::Kind;

// Returns whether `text` ends in a character with Unicode's White_Space property, which is what Go's TrimSpace removes.
bool ends_in_space(std::string_view text) {
  constexpr std::string_view ascii = " \t\n\v\f\r";
  if (ascii.find(text.back()) != std::string_view::npos) return true;
  for (const std::string_view space : {"\xc2\x85", "\xc2\xa0", "\xe1\x9a\x80", "\xe2\x80\xa8", "\xe2\x80\xa9",
                                       "\xe2\x80\xaf", "\xe2\x81\x9f", "\xe3\x80\x80"}) {
    if (text.ends_with(space)) return true;
  }
  // Check for the space characters U+2000 to U+200A.
  if (text.size() < 3 || text.substr(text.size() - 3, 2) != "\xe2\x80") return false;
  const auto last = static_cast<unsigned char>(text.back());
  return last >= 0x80 && last <= 0x8a;
}

// Parses an integer that is written as a JSON string, and accepts the same input as etcd. etcd's JSON parser reads only
// the first token of the string, so the number may be followed by text that cannot continue a number, as in "5,". White
// space at either end of the string is rejected.
std::optional<std::int64_t> integer_of_string(std::string_view text) {
  const auto continues_a_number = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '+' ||
           c == '.' || c == '_';
  };
  const std::size_t length = number_length(text);
  if (length == 0) return std::nullopt;
  if (length < text.size() && (ends_in_space(text) || continues_a_number(text[length]))) return std::nullopt;
  return integer_of_number(text.substr(0, length));
}

// Parses an integer for a field of type `kind`. Returns nullopt if the text is not an integer that fits that type.
std::optional<std::int64_t> integer_for(Kind kind, std::string_view text, bool is_string) {
  if (kind == Kind::uint64) {
    // Ids use all 64 bits, so parse them as unsigned. Only plain digits are accepted, as a JSON number or in a string.
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return static_cast<std::int64_t>(value);
  }
  const auto value = is_string ? integer_of_string(text) : integer_of_number(text);
  if (!value || kind == Kind::int64) return value;
  const bool fits = kind == Kind::uint32 ? std::in_range<std::uint32_t>(*value) : std::in_range<std::int32_t>(*value);
  return fits ? value : std::nullopt;
}

std::string_view describe(Kind kind) {
  switch (kind) {
    case Kind::int64:
      return "int64";
    case Kind::uint64:
      return "uint64";
    case Kind::int32:
      return "int32";
    case Kind::uint32:
      return "uint32";
    case Kind::boolean:
      return "bool";
    case Kind::string:
      return "string";
    case Kind::bytes:
      return "bytes";
    case Kind::enumeration:
      return "enum";
    case Kind::message:
      break;
  }
  return "message";
}

class Decoder {
 public:
  Decoder(std::string_view json, std::size_t elements_max) : in_(json, json_depth_max), elements_max_(elements_max) {
    wire_.reserve(json.size() / 4 * 3);
  }

  boost::system::result<std::string, Status> decode(const MessageType& type) {
    if (in_.peek() == Token::end || read_message(type)) return with_lengths();
    if (elements_ > elements_max_) return to_status(Error::too_many_operations);
    return Status{GrpcCode::invalid_argument, in_.error()};
  }

 private:
  // The length prefix of a nested message, which is known only when that message ends. Inserting it at that moment
  // would move a deeply nested message once for each enclosing level, so all prefixes are inserted in one final pass.
  struct Length {
    std::size_t at;  // The offset in `wire_` at which the nested message's length prefix must be inserted.
    std::size_t size_bytes;
  };

  std::string with_lengths() {
    if (lengths_.empty()) return std::move(wire_);
    std::string out;
    out.reserve(wire_.size() + lengths_bytes_);
    std::size_t copied = 0;
    for (const auto& [at, size_bytes] : lengths_) {
      out.append(wire_, copied, at - copied);
      base::append_varint(out, size_bytes);
      copied = at;
    }
    out.append(wire_, copied);
    return out;
  }

  bool read_message(const MessageType& type) {
    WW_ASSERT(type.fields.size() <= 64);
    std::uint64_t seen = 0;  // One bit for each field of the type, set once the field has been read.
    std::vector<std::string_view> oneofs;
    std::string_view name;
    if (!in_.begin_object()) return false;
    while (in_.next_member(name)) {
      const auto field = std::ranges::find_if(
          type.fields, [&](const FieldType& one) { return one.name == name || one.json_name == name; });
      if (field == type.fields.end()) {
        if (!in_.skip_value()) return false;
        continue;
      }
      const std::uint64_t bit = std::uint64_t{1} << static_cast<unsigned>(field - type.fields.begin());
      if ((seen & bit) != 0) return in_.fail("duplicate field " + std::string(field->json_name));
      seen |= bit;
      if (in_.take_null()) continue;
      if (std::ranges::find(oneofs, field->oneof) != oneofs.end()) {
        return in_.fail("a second member of the oneof " + std::string(field->oneof) + ": " +
                        std::string(field->json_name));
      }
      if (!field->oneof.empty()) oneofs.push_back(field->oneof);
      if (!(field->is_repeated ? read_list(*field) : read_value(*field))) return false;
    }
    return !in_.has_failed();
  }

  bool read_list(const FieldType& field) {
    if (!in_.begin_array()) return false;
    while (in_.next_element()) {
      if (++elements_ > elements_max_ || !read_value(field)) return false;
    }
    return !in_.has_failed();
  }

  bool read_value(const FieldType& field) {
    if (field.kind == Kind::message) return read_inner(field);
    const Token token = in_.peek();
    if (token == Token::boolean && field.kind == Kind::boolean) {
      bool value = false;
      return in_.read_boolean(value) && write(field, value ? 1 : 0);
    }
    const bool is_text = field.kind == Kind::string || field.kind == Kind::bytes;
    const bool fits = field.kind != Kind::boolean && (token == Token::string || (token == Token::number && !is_text));
    if (!fits) return in_.skip_value() && refuse(field);
    std::string_view text;
    if (!(token == Token::string ? in_.read_string(text) : in_.read_number(text))) return false;
    if (field.kind == Kind::string) return write(field, text);
    if (field.kind == Kind::bytes) return decode_base64(text, bytes_) ? write(field, bytes_) : refuse(field);
    if (field.kind == Kind::enumeration && token == Token::string) {
      // An unknown enum name leaves the field unset. An undeclared enum number is kept, and the service validates it.
      const auto value = std::ranges::find(field.values, text, &EnumValue::name);
      return value == field.values.end() || write(field, value->number);
    }
    const auto integer = integer_for(field.kind, text, token == Token::string);
    return integer ? write(field, *integer) : refuse(field);
  }

  bool read_inner(const FieldType& field) {
    base::append_tag(wire_, field.number, base::WireType::bytes);
    const std::size_t begin = wire_.size() + lengths_bytes_;
    const std::size_t own = lengths_.size();
    lengths_.push_back({wire_.size(), 0});
    if (!read_message(*field.message)) return false;
    lengths_[own].size_bytes = wire_.size() + lengths_bytes_ - begin;
    lengths_bytes_ += base::varint_bytes(lengths_[own].size_bytes);
    return true;
  }

  // Returns whether protobuf encodes this field even if its value is zero. The conversion from JSON must follow the
  // same rule, because etcd applies its request size limit to the protobuf encoding.
  static bool keeps_zero(const FieldType& field) { return field.is_repeated || !field.oneof.empty(); }
  bool write(const FieldType& field, std::int64_t integer) {
    if (integer == 0 && !keeps_zero(field)) return true;
    base::append_tag(wire_, field.number, base::WireType::varint);
    base::append_varint(wire_, static_cast<std::uint64_t>(integer));
    return true;
  }
  bool write(const FieldType& field, std::string_view bytes) {
    if (!bytes.empty() || keeps_zero(field)) base::append_field(wire_, field.number, bytes);
    return true;
  }

  bool refuse(const FieldType& field) {
    return in_.fail("invalid value for " + std::string(describe(field.kind)) + " field " +
                    std::string(field.json_name));
  }

  JsonReader in_;
  std::size_t elements_max_;
  std::size_t elements_ = 0;
  std::string wire_;  // The protobuf output so far, without the length prefixes of nested messages.
  std::vector<Length> lengths_;
  std::size_t lengths_bytes_ = 0;  // The total size of the length prefixes of the nested messages that have ended.
  std::string bytes_;
};

}  // namespace

boost::system::result<std::string, Status> from_json(const MessageType& type, std::string_view json,
                                                     std::size_t elements_max) {
  return Decoder(json, elements_max).decode(type);
}

}  // namespace whitewater::api
