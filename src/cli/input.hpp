// Standard input: the whole of it, or line by line. Used on the calling thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace whitewater::cli {

// Far more than the server accepts, because its refusal explains more.
inline constexpr std::size_t input_bytes_max = 16UL << 20;

// nullopt: it cannot be read, or is longer.
[[nodiscard]] std::optional<std::string> read_standard_input();

// Without the line end. nullopt: the input has ended, even in the middle of a line, or the line is longer.
[[nodiscard]] std::optional<std::string> next_input_line();

// A line from the terminal, which does not show it. nullopt: standard input is no terminal.
[[nodiscard]] std::optional<std::string> ask_hidden(const std::string& prompt);

}  // namespace whitewater::cli
