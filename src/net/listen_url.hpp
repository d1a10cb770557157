// This file parses a listen address. An address is either host:port, optionally prefixed with http:// or https://, or
// the path of a socket file prefixed with unix:// or unixs://. The parser does no I/O, and does not validate the host
// or the port.
#pragma once

#include <cstdint>
#include <string_view>

namespace whitewater::net {

enum class Transport : std::uint8_t { either, plain, tls };

// A parsed listen address. It points into the parsed text, which must outlive it.
struct ListenUrl {
  std::string_view place;  // Either host:port or the path of the socket file.
  Transport transport = Transport::either;
  bool is_file = false;
};

// Splits a listen address into its scheme and the rest. An unknown scheme is left in `place`, which is then not a valid
// host:port.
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
