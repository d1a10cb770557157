#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "api/json/base64.hpp"
#include "api/json/codec.hpp"
#include "api/json/writer.hpp"
#include "base/assert.hpp"
#include "base/protobuf.hpp"

namespace whitewater::api {
namespace {

// The typical size of the field names, quotes and digits in a response with a header and one key-value pair.
constexpr std::size_t usual_overhead_bytes = 320;

inline std::uint64_t take_number(std::string_view& piece) {
  const auto number = base::take_varint(piece);
  WW_ASSERT_MSG(number.has_value(), "no piece ends within a tag or a number");
  return *number;
}

template <class Integer>
void append_integer(std::string& out, Integer value, bool is_quoted) {
  std::array<char, 24> digits{'"'};
  char* end = std::to_chars(digits.data() + 1, digits.data() + digits.size(), value).ptr;
  if (is_quoted) *end++ = '"';
  const char* begin = digits.data() + (is_quoted ? 0 : 1);
  out.append(begin, static_cast<std::size_t>(end - begin));
}

void append_scalar(std::string& out, const FieldType& field, std::uint64_t value) {
  using enum FieldType::Kind;
  const auto number = static_cast<std::int64_t>(value);
  if (field.kind == boolean) {
    out += value != 0 ? "true" : "false";
  } else if (field.kind == uint64) {
    append_integer(out, value, true);
  } else if (const auto known = std::ranges::find(field.values, number, &EnumValue::number);
             known != field.values.end()) {
    JsonWriter(out).string(known->name);
  } else {
    append_integer(out, number, field.kind == int64);
  }
}

}  // namespace

std::string to_json(const MessageType& type, std::string_view wire) {
  std::string text;
  text.reserve(usual_overhead_bytes + base64_size_bytes(wire.size()));
  JsonEncoder encoder(type, std::move(text));
  encoder.add(wire);
  encoder.end();
  return std::move(encoder.text());
}

JsonEncoder::JsonEncoder(const MessageType& type, std::string before) : text_(std::move(before)) {
  levels_.push_back({&type, std::numeric_limits<std::uint64_t>::max()});
  text_ += '{';
}

void JsonEncoder::add(std::string_view& piece, std::size_t text_bytes_max) {
  while (!piece.empty() && text_.size() < text_bytes_max) {
    if (content_ == nullptr) add_field(piece);
    if (content_ != nullptr) add_content(piece, text_bytes_max);
    while (position_ == levels_.back().end) close_level();
  }
}

void JsonEncoder::add_text(const FieldType& field, std::string_view json) {
  WW_ASSERT(levels_.size() == 1);
  WW_ASSERT(content_ == nullptr);
  begin_value(field);
  text_ += json;
}

void JsonEncoder::end() {
  WW_ASSERT(levels_.size() == 1);
  WW_ASSERT(content_ == nullptr);
  close_level();
}

void JsonEncoder::add_field(std::string_view& piece) {
  const std::size_t piece_bytes = piece.size();
  const std::uint64_t tag = take_number(piece);
  const std::uint64_t value = take_number(piece);
  position_ += piece_bytes - piece.size();
  const FieldType* field = levels_.back().type->field(static_cast<std::uint32_t>(tag >> 3U));
  WW_ASSERT(field != nullptr);
  if (static_cast<base::WireType>(tag & 7U) == base::WireType::varint) {
    begin_value(*field);
    append_scalar(text_, *field, value);
  } else if (field->kind == FieldType::Kind::message) {
    begin_value(*field);
    text_ += '{';
    levels_.push_back({field->message, position_ + value});
  } else {
    content_ = field;
    content_end_ = position_ + value;
    if (field->kind != FieldType::Kind::bytes) return;
    begin_value(*field);
    text_ += '"';
  }
}

void JsonEncoder::add_content(std::string_view& piece, std::size_t text_bytes_max) {
  if (piece.empty() && position_ < content_end_) return;
  WW_ASSERT_MSG(content_end_ - position_ <= piece.size(), "no piece ends within the content of a field");
  std::string_view content = piece.substr(0, content_end_ - position_);
  if (content_->kind == FieldType::Kind::bytes) {
    // Encode only as much as fits. Base64 output can be split after any multiple of three input bytes.
    const std::size_t room_bytes = text_bytes_max - std::min(text_bytes_max, text_.size());
    content = content.substr(0, (room_bytes / 4 + 1) * 3);
    append_base64(text_, content);
    if (position_ + content.size() == content_end_) text_ += '"';
  } else if (content_->kind == FieldType::Kind::string) {
    begin_value(*content_);
    JsonWriter(text_).string(content);
  } else {
    for (std::string_view packed = content; !packed.empty();) {
      begin_value(*content_);
      append_scalar(text_, *content_, take_number(packed));
    }
  }
  piece.remove_prefix(content.size());
  position_ += content.size();
  if (position_ == content_end_) content_ = nullptr;
}

void JsonEncoder::begin_value(const FieldType& field) {
  const FieldType* last = std::exchange(levels_.back().last, &field);
  if (last != nullptr && last != &field && last->is_repeated) text_ += ']';
  if (last != nullptr) text_ += ',';
  if (last != &field) text_ += field.json_prefix;
}

void JsonEncoder::close_level() {
  const FieldType* last = levels_.back().last;
  if (last != nullptr && last->is_repeated) text_ += ']';
  text_ += '}';
  levels_.pop_back();
}

}  // namespace whitewater::api
