// Frames of HTTP/2, for either end of a connection.
#pragma once

#include <cstdint>
#include <string>

namespace whitewater::fuzz {

inline constexpr std::size_t frame_head_bytes = 9;

enum FrameType : std::uint8_t { data = 0, headers = 1, settings = 4 };
enum FrameFlag : std::uint8_t { end_stream = 1, end_headers = 4 };

inline std::string frame(FrameType type, std::uint8_t flags, std::uint8_t stream, std::string_view payload) {
  std::string out(frame_head_bytes, '\0');
  out[0] = static_cast<char>(payload.size() >> 16);
  out[1] = static_cast<char>(payload.size() >> 8);
  out[2] = static_cast<char>(payload.size());
  out[3] = static_cast<char>(type);
  out[4] = static_cast<char>(flags);
  out[8] = static_cast<char>(stream);
  return out.append(payload);
}

inline std::string field(std::string_view name, std::string_view value) {
  std::string out(1, '\0');  // a literal that no table keeps
  out += static_cast<char>(name.size());
  out += name;
  out += static_cast<char>(value.size());
  return out.append(value);
}

}  // namespace whitewater::fuzz
