// Holds etcd's settings, keyed by flag name, and parses their values. It does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "etcd/flags.hpp"

namespace whitewater::etcd {

struct Settings {
  // The value of each flag that is set. The value of a boolean flag is normalized to "true" or "false".
  std::map<std::string, std::string> values;

  // Sets the flag to `text`. Returns an error message if the text is not a valid value, or an empty string on success.
  [[nodiscard]] std::string set(const Flag& flag, std::string_view text);
  // Returns the flag's value, or `otherwise` if the flag is unset or empty.
  [[nodiscard]] std::string value_of(const std::string& flag, const std::string& otherwise) const;
  [[nodiscard]] bool is_on(const std::string& flag) const { return value_of(flag, "") == "true"; }
  // Returns whether the flag has a value that requests some behavior, as opposed to an empty, false or otherwise
  // neutral value.
  [[nodiscard]] bool asks_for(const Flag& flag) const;
  [[nodiscard]] std::string name() const { return value_of("name", "default"); }
  [[nodiscard]] std::string data_dir() const { return value_of("data-dir", name() + ".etcd"); }
};

inline constexpr std::string_view plain_scheme = "http://";
inline constexpr std::string_view tls_scheme = "https://";

// Returns the address in an http:// or https:// URL, such as 127.0.0.1:2380 for "http://127.0.0.1:2380". Returns
// nullopt for any other scheme.
[[nodiscard]] std::optional<std::string> address_of(std::string_view url);

}  // namespace whitewater::etcd
