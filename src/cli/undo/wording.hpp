// The words and the JSON that the commands on selections of keys share. Pure.
#pragma once

#include <boost/json/object.hpp>

#include "undo/state.hpp"

namespace whitewater::cli {

// Lists are cut off here, unless --all is given.
inline constexpr std::size_t listed_keys_max = 20;

// "4,812"
[[nodiscard]] std::string with_commas(std::uint64_t number);
// "1 key", "4,812 keys"
[[nodiscard]] std::string count_of(std::uint64_t count, std::string_view noun);
// "3 s", "12 min", "5 h"
[[nodiscard]] std::string describe_duration(std::chrono::milliseconds duration);
[[nodiscard]] const char* name_of(undo::Kind kind);
// As text, and exactly.
[[nodiscard]] boost::json::object json_of_key(std::string_view key);
// So that a shell takes it as one word.
[[nodiscard]] std::string shell_word(std::string_view text);
// Returns the shell-quoted arguments that select exactly this key, or this prefix.
[[nodiscard]] std::string selection_of_key(std::string_view key, bool is_prefix = false);
// Returns the error message for `patterns`, which match no key. It includes advice on how to write a selection.
[[nodiscard]] std::string describe_unmatched(const std::vector<std::string>& patterns);

}  // namespace whitewater::cli
