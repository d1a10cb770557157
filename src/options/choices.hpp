// The names of the values of the enum options, as users write them. The option table, the loader and the help text use
// them. This file does no I/O.
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "options/options.hpp"
#include "options/value.hpp"

namespace whitewater::options {

template <class Enum>
using ChoiceNames = std::vector<std::pair<std::string_view, Enum>>;

template <class Enum>
const ChoiceNames<Enum>& choice_names();

template <>
inline const ChoiceNames<DiscoveryMethod>& choice_names() {
  static const ChoiceNames<DiscoveryMethod> names{
      {"auto", DiscoveryMethod::automatic}, {"static", DiscoveryMethod::static_list},
      {"file", DiscoveryMethod::file},      {"kubernetes", DiscoveryMethod::kubernetes},
      {"dns", DiscoveryMethod::dns},        {"dns-name", DiscoveryMethod::dns_name}};
  return names;
}
template <>
inline const ChoiceNames<log::Strategy>& choice_names() {
  static const ChoiceNames<log::Strategy> names{{"auto", log::Strategy::automatic},
                                                {"uring", log::Strategy::uring},
                                                {"thread", log::Strategy::thread},
                                                {"buffered", log::Strategy::buffered}};
  return names;
}
template <>
inline const ChoiceNames<net::ReactorChoice>& choice_names() {
  static const ChoiceNames<net::ReactorChoice> names{{"auto", net::ReactorChoice::automatic},
                                                     {"uring", net::ReactorChoice::uring},
                                                     {"epoll", net::ReactorChoice::epoll}};
  return names;
}
template <>
inline const ChoiceNames<LogFormatChoice>& choice_names() {
  static const ChoiceNames<LogFormatChoice> names{
      {"auto", LogFormatChoice::automatic}, {"json", LogFormatChoice::json}, {"text", LogFormatChoice::text}};
  return names;
}
template <>
inline const ChoiceNames<CompactionMode>& choice_names() {
  static const ChoiceNames<CompactionMode> names{{"periodic", CompactionMode::periodic},
                                                 {"revision", CompactionMode::revision}};
  return names;
}
template <>
inline const ChoiceNames<base::LogLevel>& choice_names() {
  static const ChoiceNames<base::LogLevel> names{{"debug", base::LogLevel::debug},
                                                 {"info", base::LogLevel::info},
                                                 {"warn", base::LogLevel::warn},
                                                 {"error", base::LogLevel::error}};
  return names;
}

// Returns the enum value named `text`, or nullopt if there is none. The comparison ignores case, so "INFO" matches
// info.
template <class Enum>
[[nodiscard]] std::optional<Enum> choice_of(std::string_view text) {
  const std::string word = folded(text);
  for (const auto& [name, value] : choice_names<Enum>()) {
    if (name == word) return value;
  }
  return std::nullopt;
}

template <class Enum>
[[nodiscard]] std::string_view choice_name(Enum value) {
  for (const auto& [name, candidate] : choice_names<Enum>()) {
    if (candidate == value) return name;
  }
  return "?";
}

}  // namespace whitewater::options
