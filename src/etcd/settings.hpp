// etcd's settings by the names of its flags, and how their values are written. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "etcd/flags.hpp"

namespace whitewater::etcd {

struct Settings {
  std::map<std::string, std::string> values;  // a switch is "true" or "false"

  // Returns why the text is no value of this flag; empty: it was taken.
  [[nodiscard]] std::string set(const Flag& flag, std::string_view text);
  // An empty value counts as none.
  [[nodiscard]] std::string value_of(const std::string& flag, const std::string& otherwise) const;
  [[nodiscard]] bool is_on(const std::string& flag) const { return value_of(flag, "") == "true"; }
  // The flag has a value that asks for something.
  [[nodiscard]] bool asks_for(const Flag& flag) const;
  [[nodiscard]] std::string name() const { return value_of("name", "default"); }
  [[nodiscard]] std::string data_dir() const { return value_of("data-dir", name() + ".etcd"); }
};

inline constexpr std::string_view plain_scheme = "http://";
inline constexpr std::string_view tls_scheme = "https://";

// "http://127.0.0.1:2380" is 127.0.0.1:2380. Nothing for other schemes.
[[nodiscard]] std::optional<std::string> address_of(std::string_view url);

}  // namespace whitewater::etcd
