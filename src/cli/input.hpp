// Reads standard input, either all at once or line by line, on the calling thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace whitewater::cli {

// The size limit for data from standard input. It is deliberately far above the server's default request limit. An
// oversized value thus reaches the server, whose error message is more informative than a local one.
inline constexpr std::size_t input_bytes_max = 16UL << 20;

// Returns all of standard input, or nullopt if it cannot be read or exceeds input_bytes_max.
[[nodiscard]] std::optional<std::string> read_standard_input();

// Returns the next line of standard input without its newline. Returns nullopt if the input ends before a newline, or
// if the line exceeds input_bytes_max.
[[nodiscard]] std::optional<std::string> next_input_line();

// Prompts for a line on the terminal without echoing it. Returns nullopt if standard input is not a terminal.
[[nodiscard]] std::optional<std::string> ask_hidden(const std::string& prompt);

}  // namespace whitewater::cli
