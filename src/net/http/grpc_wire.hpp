// These helpers are shared by the two gRPC clients: GrpcChannel, which runs on the reactor, and the blocking client of
// the command-line tools. Any thread may call them.
#pragma once

#include <nghttp2/nghttp2.h>

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::net {

// The size of the prefix of each gRPC message: a u8 compression flag and a u32 length.
inline constexpr std::size_t grpc_prefix_bytes = 5;
inline constexpr std::size_t grpc_message_text_bytes_max = 512;

[[nodiscard]] inline std::string_view chars_of(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// Builds a header field for nghttp2. The const_cast is safe because nghttp2 copies the name and the value and modifies
// neither.
[[nodiscard]] inline nghttp2_nv request_field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

// Decodes the percent-encoded value of the `grpc-message` header.
[[nodiscard]] inline std::string without_percent_escapes(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size() && out.size() < grpc_message_text_bytes_max; ++i) {
    unsigned byte = 0;
    const char* digits = text.data() + i + 1;
    const bool is_escape =
        text[i] == '%' && text.size() - i > 2 && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    out += is_escape ? static_cast<char>(byte) : text[i];
    i += is_escape ? 2 : 0;
  }
  return out;
}

}  // namespace whitewater::net
