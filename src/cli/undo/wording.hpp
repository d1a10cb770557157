// The words and the JSON that `history`, `diff` and `undo` share. Pure.
#pragma once

#include <boost/json/object.hpp>

#include "undo/state.hpp"

namespace whitewater::cli {

// Lists are cut off here, unless --all is given.
inline constexpr std::size_t listed_keys_max = 20;

inline constexpr const char* nothing_selected =
    "no key matches the selection. A prefix ends with /, or needs --prefix; a pattern needs quotes in a shell";

// "4,812"
[[nodiscard]] std::string with_commas(std::uint64_t number);
// "1 key", "4,812 keys"
[[nodiscard]] std::string count_of(std::uint64_t count, std::string_view noun);
[[nodiscard]] const char* name_of(undo::Kind kind);
// As text, and exactly.
[[nodiscard]] boost::json::object json_of_key(std::string_view key);
// So that a shell takes it as one word.
[[nodiscard]] std::string shell_word(std::string_view text);

}  // namespace whitewater::cli
