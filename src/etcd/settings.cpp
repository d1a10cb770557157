#include "etcd/settings.hpp"

#include "options/value.hpp"

namespace whitewater::etcd {

std::string Settings::value_of(const std::string& flag, const std::string& otherwise) const {
  const auto value = values.find(flag);
  return value == values.end() || value->second.empty() ? otherwise : value->second;
}

std::string Settings::set(const Flag& flag, std::string_view text) {
  if (flag.is_switch && !flag.takes_any_value) {
    // Accept single letters too. Go's flags accept t and f as booleans, and its YAML parser accepts y and n.
    const std::string word = options::folded(text);
    const bool is_letter = word == "t" || word == "f" || word == "y" || word == "n";
    const auto is_on = is_letter ? std::optional(word == "t" || word == "y") : options::parse_bool(word);
    if (!is_on) return "\"" + std::string(text) + "\" is not true or false";
    text = *is_on ? "true" : "false";
  }
  values[std::string(flag.name)] = text;
  return {};
}

bool Settings::asks_for(const Flag& flag) const {
  const std::string value = value_of(std::string(flag.name), "false");
  return value != "false" && value != flag.neutral && (flag.is_guard || value != "0");
}

std::optional<std::string> address_of(std::string_view url) {
  const std::string_view scheme = url.starts_with(tls_scheme) ? tls_scheme : plain_scheme;
  if (!url.starts_with(scheme)) return std::nullopt;
  url.remove_prefix(scheme.size());
  while (url.ends_with('/')) url.remove_suffix(1);
  return std::string(url);
}

}  // namespace whitewater::etcd
