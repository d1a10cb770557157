// Parses and formats option values, such as sizes ("64MiB"), durations ("500ms", "2s") and lists, and suggests
// corrections for misspelled names. These functions do no I/O and know nothing about specific options.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::options {

// Normalizes a word for comparison. Converts it to lower case and trims the surrounding spaces and line endings, which
// YAML blocks and Windows files often leave.
[[nodiscard]] std::string folded(std::string_view text);
// Returns whether `text` is enclosed in straight or typographic quotes. Values from environment files or pasted from a
// chat may have them.
[[nodiscard]] bool is_quoted(std::string_view text);

// Parses an unsigned 64-bit integer in any common notation, such as "1000", "1000.0" or "1e+03". The parsers that
// accept a unit also allow a fraction if the result is an integer: "1.5s" is 1500 ms.
[[nodiscard]] std::optional<std::uint64_t> parse_count(std::string_view text);
// Parses a count like parse_count(), but also accepts forms such as "10k", "1.5M", "10,000" and "10_000".
[[nodiscard]] std::optional<std::uint64_t> parse_amount(std::string_view text);
// Returns whether `text` is a number with a fractional part, such as "1000.5". Callers use this to give a more specific
// error message.
[[nodiscard]] bool is_fraction(std::string_view text);
// Parses a byte count with an optional unit. B is one byte. K/Ki/KiB, M/Mi/MiB, G/Gi/GiB and T/Ti/TiB are powers of
// 1024, and KB, MB, GB and TB are powers of 1000.
[[nodiscard]] std::optional<std::uint64_t> parse_bytes(std::string_view text);
// Parses a duration with an optional unit (ms, s, m or h), and returns it in milliseconds. The default unit is ms.
[[nodiscard]] std::optional<std::uint64_t> parse_milliseconds(std::string_view text);
// Parses a duration in Go's syntax, such as "72h", "1h30m" or "0.5s". It must be non-negative and shorter than about
// 285 years.
[[nodiscard]] std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text);
// Parses true/false, yes/no, on/off or 1/0, ignoring case.
[[nodiscard]] std::optional<bool> parse_bool(std::string_view text);

// Formats a byte count in the largest binary unit that divides it exactly. For example, 67108864 becomes "64MiB" and
// 1572864 becomes "1536KiB".
[[nodiscard]] std::string format_bytes(std::uint64_t bytes);

// Splits `text` at its commas, trims the whitespace around each part, and drops empty parts.
[[nodiscard]] std::vector<std::string> split_list(std::string_view text);
[[nodiscard]] std::string join_list(const std::vector<std::string>& parts, std::string_view separator = ",");

// Returns the candidate with the smallest edit distance to `name`, or nullopt if none is close enough for `name` to be
// a typo of it.
[[nodiscard]] std::optional<std::string> nearest_name(std::string_view name,
                                                      const std::vector<std::string>& candidates);

// Returns true if `name` looks like an environment variable that Kubernetes injects for a Service (…_SERVICE_HOST,
// …_PORT_8090_TCP_ADDR). No option's variable may have such a name.
[[nodiscard]] bool is_service_link_variable(std::string_view name);

}  // namespace whitewater::options
