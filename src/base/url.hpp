// These pure functions handle the peer URLs and client URLs by which etcd's API refers to members.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/host_port.hpp"

namespace whitewater::base {

// The limits on the number and the total size of one member's URLs. They apply separately to its peer URLs and its
// client URLs.
inline constexpr std::size_t urls_max = 16;
inline constexpr std::size_t urls_bytes_max = 1536;

[[nodiscard]] inline bool fit_url_limits(const std::vector<std::string>& urls) {
  std::size_t bytes = 0;
  for (const std::string& url : urls) bytes += url.size();
  return urls.size() <= urls_max && bytes <= urls_bytes_max;
}

[[nodiscard]] inline bool has_scheme(std::string_view url) { return url.find("://") != std::string_view::npos; }

// Returns the "host:port" of a URL: "https://a:2380/" gives "a:2380", and "a" gives "a:8090". Returns nullopt if the
// URL is malformed or has a scheme other than http or https.
[[nodiscard]] inline std::optional<std::string> address_of_url(std::string_view url) {
  if (url.starts_with("http://") || url.starts_with("https://")) url.remove_prefix(url.find('/') + 2);
  while (url.ends_with('/')) url.remove_suffix(1);
  const auto place = parse_host_port(url, raft_port_default);
  return place ? std::optional(describe(*place)) : std::nullopt;
}

[[nodiscard]] inline bool names_address(const std::vector<std::string>& urls, const std::string& address) {
  return std::ranges::any_of(urls, [&](const std::string& url) { return address_of_url(url) == address; });
}

}  // namespace whitewater::base
