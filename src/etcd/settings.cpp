#include "etcd/settings.hpp"

#include <algorithm>

namespace whitewater::etcd {

std::string Settings::value_of(const std::string& flag, const std::string& otherwise) const {
  const auto value = values.find(flag);
  return value == values.end() || value->second.empty() ? otherwise : value->second;
}

bool Settings::is_on(const std::string& flag) const {
  const std::string value = value_of(flag, "false");
  return value != "false" && value != "0";
}

std::vector<std::string> split(std::string_view list) {
  std::vector<std::string> parts;
  while (!list.empty()) {
    const auto end = std::min(list.find(','), list.size());
    if (end > 0) parts.emplace_back(list.substr(0, end));
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return parts;
}

std::optional<std::string> address_of(std::string_view url) {
  const std::string_view scheme = url.starts_with(tls_scheme) ? tls_scheme : plain_scheme;
  if (!url.starts_with(scheme)) return std::nullopt;
  url.remove_prefix(scheme.size());
  while (url.ends_with('/')) url.remove_suffix(1);
  return std::string(url);
}

}  // namespace whitewater::etcd
