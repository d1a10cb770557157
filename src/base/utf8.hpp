// This file has the UTF-8 helpers that are shared by JSON, quoted strings and the printing of keys. They are pure and
// may be called from any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::base {

// Returns the length of the UTF-8 sequence at the start of `text`, whose first byte must be above 0x7f. Returns 0 if
// the sequence is truncated or malformed. Overlong forms, surrogates and code points above U+10FFFF are malformed
// (Unicode 15, table 3-7).
[[nodiscard]] std::size_t utf8_sequence_length(std::string_view text);
// Returns the code point of `sequence`, which must be one complete, well-formed UTF-8 sequence or a single ASCII byte.
[[nodiscard]] std::uint32_t code_point_of(std::string_view sequence);
// Returns false for control characters, whitespace other than the space, invisible formatting characters and
// private-use code points. Unassigned code points count as printable.
[[nodiscard]] bool is_printable(std::uint32_t point);

// Formats a key for display, replacing each backslash and each byte of an unprintable character by \xNN. Different keys
// always give different strings, and the result cannot control a terminal.
[[nodiscard]] std::string key_text(std::string_view key);
// Returns `text` with invalid UTF-8 bytes, and control characters other than those in `kept`, replaced by \xNN, so that
// a terminal does not interpret them.
[[nodiscard]] std::string escape_controls(std::string_view text, std::string_view kept = {});
// Returns equivalent JSON in which each character that a terminal would interpret or hide is escaped as \uNNNN.
[[nodiscard]] std::string printable_json(std::string_view json);

// Returns whether the value is UTF-8 without a zero byte.
[[nodiscard]] bool is_text(std::string_view value);

}  // namespace whitewater::base
