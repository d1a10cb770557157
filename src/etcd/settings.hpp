// etcd's settings by the names of its flags, and how their values are written. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::etcd {

struct Settings {
  std::map<std::string, std::string> values;

  // An empty value counts as none.
  [[nodiscard]] std::string value_of(const std::string& flag, const std::string& otherwise) const;
  [[nodiscard]] bool is_on(const std::string& flag) const;
  [[nodiscard]] std::string name() const { return value_of("name", "default"); }
  [[nodiscard]] std::string data_dir() const { return value_of("data-dir", name() + ".etcd"); }
};

inline constexpr std::string_view plain_scheme = "http://";
inline constexpr std::string_view tls_scheme = "https://";

// The parts between commas, without empty ones.
[[nodiscard]] std::vector<std::string> split(std::string_view list);
// "http://127.0.0.1:2380" is 127.0.0.1:2380. Nothing for other schemes.
[[nodiscard]] std::optional<std::string> address_of(std::string_view url);

}  // namespace whitewater::etcd
