// The rules of UTF-8 that JSON, quoted texts and printed keys share. Pure, any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::base {

// Length of the well-formed sequence (no overlong form, no surrogate, up to U+10FFFF: Unicode 15, table 3-7) at the
// start of `text`, which begins with a byte over 0x7f; 0 when it is malformed or cut.
[[nodiscard]] std::size_t utf8_sequence_length(std::string_view text);
// Of a whole well-formed sequence, or of one byte up to 0x7f.
[[nodiscard]] std::uint32_t code_point_of(std::string_view sequence);
// Not so: controls, blanks other than the space, marks without a shape, and private use. Code points that Unicode has not
// assigned count as printable.
[[nodiscard]] bool is_printable(std::uint32_t point);

// A key as people read it: a backslash, and each byte of what is not printable, becomes \xNN. No two keys get the same text,
// and none can steer a terminal.
[[nodiscard]] std::string key_text(std::string_view key);
// Control characters other than `kept`, and bytes that are no UTF-8, become \xNN, so that a terminal obeys none.
[[nodiscard]] std::string escape_controls(std::string_view text, std::string_view kept = {});
// Returns the same JSON with \uNNNN for each character that a terminal would obey or hide.
[[nodiscard]] std::string printable_json(std::string_view json);

// Returns whether the value is UTF-8 without a zero byte.
[[nodiscard]] bool is_text(std::string_view value);

}  // namespace whitewater::base
