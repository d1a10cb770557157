// What the two clients of gRPC share: GrpcChannel on the reactor, and the blocking one of the commands. Any thread.
#pragma once

#include <nghttp2/nghttp2.h>

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::net {

inline constexpr std::size_t grpc_prefix_bytes = 5;  // u8 compressed, u32 size
inline constexpr std::size_t grpc_message_text_bytes_max = 512;

[[nodiscard]] inline std::string_view chars_of(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// nghttp2 copies both, and changes neither.
[[nodiscard]] inline nghttp2_nv request_field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

// Decodes the header `grpc-message`.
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
