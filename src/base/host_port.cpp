#include "base/host_port.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "base/text.hpp"

namespace whitewater::base {
namespace {

constexpr std::size_t label_bytes_max = 63;

bool is_label_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
}

Result<std::uint16_t> parse_port(std::string_view text) {
  unsigned value = 0;
  if (!is_digits(text) || text.size() > 5) return Errc::malformed;
  std::from_chars(text.data(), text.data() + text.size(), value);
  if (value == 0 || value > 65535) return Errc::malformed;
  return static_cast<std::uint16_t>(value);
}

}  // namespace

std::string_view without_root(std::string_view host) {
  while (host.ends_with('.')) host.remove_suffix(1);
  return host;
}

std::strong_ordering HostPort::operator<=>(const HostPort& other) const {
  const auto order = without_root(host) <=> without_root(other.host);
  return order != std::strong_ordering::equal ? order : port <=> other.port;
}

bool is_ip_literal(std::string_view host) {
  const std::string text(host);
  std::array<unsigned char, sizeof(in6_addr)> buffer{};
  return inet_pton(AF_INET, text.c_str(), buffer.data()) == 1 || inet_pton(AF_INET6, text.c_str(), buffer.data()) == 1;
}

bool is_loopback_host(std::string_view host) {
  return host == "localhost" || host == "::1" || (host.starts_with("127.") && is_ip_literal(host));
}

bool is_wildcard_host(std::string_view host) { return host == "::" || host == "0.0.0.0"; }

bool is_host_valid(std::string_view host) {
  if (host.empty() || host.size() > host_name_bytes_max) return false;
  if (is_ip_literal(host)) return true;
  std::size_t label = 0;
  for (const char c : host) {
    if (c == '.') {
      if (label == 0) return false;
      label = 0;
      continue;
    }
    if (!is_label_character(c) || ++label > label_bytes_max) return false;
  }
  return label > 0;
}

bool is_member_name_valid(std::string_view name) {
  if (name.empty() || name.size() > host_name_bytes_max) return false;
  return is_ip_literal(name) || std::ranges::all_of(name, [](char c) { return c == '.' || is_label_character(c); });
}

Result<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port) {
  if (text.size() > host_name_bytes_max + 9) return Errc::limit_exceeded;
  std::string_view host = text;
  std::string_view port;
  bool has_port = false;
  if (text.starts_with('[')) {
    const auto end = text.find(']');
    if (end == std::string_view::npos) return Errc::malformed;
    host = text.substr(1, end - 1);
    if (!is_ip_literal(host)) return Errc::malformed;
    const auto rest = text.substr(end + 1);
    if (!rest.empty()) {
      if (!rest.starts_with(':')) return Errc::malformed;
      has_port = true;
      port = rest.substr(1);
    }
  } else if (const auto colon = text.find(':'); colon != std::string_view::npos) {
    // Text with a second colon is a bare IPv6 address. It has no port, because that would require brackets.
    if (text.find(':', colon + 1) == std::string_view::npos) {
      has_port = true;
      host = text.substr(0, colon);
      port = text.substr(colon + 1);
    }
  }
  const auto name = host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
  if (!is_host_valid(name)) return Errc::malformed;
  if (is_ip_literal(name)) host = name;
  if (!has_port) {
    if (default_port == 0) return Errc::malformed;
    return HostPort{std::string(host), default_port};
  }
  const auto number = parse_port(port);
  if (!number) return number.error();
  return HostPort{std::string(host), *number};
}

std::string describe(const HostPort& address) {
  const bool needs_brackets = address.host.find(':') != std::string::npos;
  return (needs_brackets ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

}  // namespace whitewater::base
