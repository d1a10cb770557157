// How a listen address is written: host:port, alone or behind http:// or https://, or a socket file behind unix:// or
// unixs://. Pure. Does not check the host or the port.
#pragma once

#include <cstdint>
#include <string_view>

namespace whitewater::net {

enum class Transport : std::uint8_t { either, plain, tls };

// Refers to the text that it was made from.
struct ListenUrl {
  std::string_view place;  // host:port, or the path of the socket file
  Transport transport = Transport::either;
  bool is_file = false;
};

// An unknown scheme stays a part of the place, which then is no host:port.
[[nodiscard]] inline ListenUrl split_listen_url(std::string_view text) {
  const auto end = text.find("://");
  if (end == std::string_view::npos) return {text};
  const std::string_view scheme = text.substr(0, end);
  const std::string_view place = text.substr(end + 3);
  if (scheme == "http" || scheme == "unix") return {place, Transport::plain, scheme == "unix"};
  if (scheme == "https" || scheme == "unixs") return {place, Transport::tls, scheme == "unixs"};
  return {text};
}

}  // namespace whitewater::net
