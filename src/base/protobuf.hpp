// These functions read and write protobuf's wire format field by field. They do what the generated classes cannot:
// inspect a message without copying it, and write a message in parts. They are pure and may be called from any thread.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace whitewater::base {

enum class WireType : std::uint8_t { varint, fixed64, bytes, group_begin, group_end, fixed32 };

struct WireField {
  std::uint32_t number = 0;
  WireType type = WireType::varint;
  std::uint64_t integer = 0;  // The value of a varint field. It is zero for other wire types.
  // The content of a length-delimited field, pointing into the message. It is empty for other wire types.
  std::string_view bytes{};
};

[[nodiscard]] constexpr std::size_t varint_bytes(std::uint64_t value) {
  return (static_cast<std::size_t>(std::bit_width(value | 1U)) + 6) / 7;
}

inline void append_varint(std::string& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7U) out.push_back(static_cast<char>(value | 0x80U));
  out.push_back(static_cast<char>(value));
}

inline void append_tag(std::string& out, std::uint32_t number, WireType type) {
  append_varint(out, number << 3U | static_cast<std::uint32_t>(type));
}

// Appends a varint field. A value of zero is omitted, as in protobuf.
inline void append_field(std::string& out, std::uint32_t number, std::int64_t integer) {
  if (integer == 0) return;
  append_tag(out, number, WireType::varint);
  append_varint(out, static_cast<std::uint64_t>(integer));
}

// Appends the tag and the length of a length-delimited field. The caller appends the content.
inline void append_length(std::string& out, std::uint32_t number, std::size_t size_bytes) {
  append_tag(out, number, WireType::bytes);
  append_varint(out, size_bytes);
}

// Appends a length-delimited field. The field is written even if `bytes` is empty, because it may be an empty
// submessage.
inline void append_field(std::string& out, std::uint32_t number, std::string_view bytes) {
  append_length(out, number, bytes.size());
  out += bytes;
}

// put_varint(), put_field() and put_length() work like the append_ functions, but write into a buffer that the caller
// has sized in advance. Each returns the position after the bytes that it wrote.
[[nodiscard]] inline char* put_varint(char* to, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7U) *to++ = static_cast<char>(value | 0x80U);
  *to++ = static_cast<char>(value);
  return to;
}

[[nodiscard]] inline char* put_field(char* to, std::uint32_t number, std::int64_t integer) {
  return integer == 0 ? to : put_varint(put_varint(to, number << 3U), static_cast<std::uint64_t>(integer));
}

[[nodiscard]] inline char* put_length(char* to, std::uint32_t number, std::size_t size_bytes) {
  return put_varint(put_varint(to, number << 3U | static_cast<std::uint32_t>(WireType::bytes)), size_bytes);
}

// Removes a varint from the front of `wire` and returns it. Returns nullopt if the varint is truncated or longer than
// ten bytes.
[[nodiscard]] inline std::optional<std::uint64_t> take_varint(std::string_view& wire) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64 && !wire.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(wire.front());
    wire.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7FU) << shift;
    if (byte < 0x80) return value;
  }
  return std::nullopt;
}

// Removes one field from the front of `wire` and returns it. Returns nullopt if `wire` does not begin with a complete,
// valid field.
[[nodiscard]] inline std::optional<WireField> take_field(std::string_view& wire) {
  const auto tag = take_varint(wire);
  if (!tag) return std::nullopt;
  WireField field{static_cast<std::uint32_t>(*tag) >> 3U, static_cast<WireType>(*tag & 7U)};
  if (field.number == 0 || field.type > WireType::fixed32) return std::nullopt;
  std::optional<std::uint64_t> size_bytes = field.type == WireType::fixed64   ? 8
                                            : field.type == WireType::fixed32 ? 4
                                                                              : 0;
  if (field.type == WireType::varint) {
    const auto integer = take_varint(wire);
    if (!integer) return std::nullopt;
    field.integer = *integer;
  }
  if (field.type == WireType::bytes) size_bytes = take_varint(wire);
  if (!size_bytes || *size_bytes > wire.size()) return std::nullopt;
  if (field.type == WireType::bytes) field.bytes = wire.substr(0, *size_bytes);
  wire.remove_prefix(*size_bytes);
  return field;
}

// Calls `visit` for each field of `message`, and returns false if the message is malformed. Fields inside groups are
// skipped. Protobuf's parser skips them too, because none of the messages used here defines a group.
template <class Visit>
[[nodiscard]] bool for_each_field(std::string_view message, const Visit& visit) {
  int open_groups = 0;
  while (!message.empty()) {
    const auto field = take_field(message);
    if (!field) return false;
    if (field->type == WireType::group_begin) ++open_groups;
    if (open_groups == 0 && field->type == WireType::group_end) return false;
    if (open_groups == 0) visit(*field);
    if (field->type == WireType::group_end) --open_groups;
  }
  return open_groups == 0;
}

}  // namespace whitewater::base
