// Helpers that format text and JSON for `history`, `diff`, `undo` and related commands. They do no I/O.
#pragma once

#include <boost/json/object.hpp>

#include "undo/state.hpp"

namespace whitewater::cli {

// The maximum number of keys or changes that a list shows, unless --all is given.
inline constexpr std::size_t listed_keys_max = 20;

// Formats a number with thousands separators, such as "4,812".
[[nodiscard]] std::string with_commas(std::uint64_t number);
// Formats a count with its noun in singular or plural, such as "1 key" or "4,812 keys".
[[nodiscard]] std::string count_of(std::uint64_t count, std::string_view noun);
// Formats a duration in a single coarse unit, such as "3 s", "12 min" or "5 h".
[[nodiscard]] std::string describe_duration(std::chrono::milliseconds duration);
[[nodiscard]] const char* name_of(undo::Kind kind);
// Returns a JSON object with the key both as readable text ("key") and as its exact bytes ("key_base64").
[[nodiscard]] boost::json::object json_of_key(std::string_view key);
// Quotes `text` if necessary, so that a shell reads it as one word.
[[nodiscard]] std::string shell_word(std::string_view text);
// Returns the shell-quoted arguments that select exactly this key, or this prefix.
[[nodiscard]] std::string selection_of_key(std::string_view key, bool is_prefix = false);
// Returns the error message for `patterns`, which match no key. It includes advice on how to write a selection.
[[nodiscard]] std::string describe_unmatched(const std::vector<std::string>& patterns);

}  // namespace whitewater::cli
