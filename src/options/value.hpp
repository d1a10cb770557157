// The forms in which options are written: sizes ("64MiB"), durations ("500ms", "2s"), lists, and the search for the
// name that a misspelt one was meant to be. Pure; knows no option.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::options {

// For comparing words: in lower case, without blanks and line ends around it, which YAML blocks and files from Windows
// leave behind.
[[nodiscard]] std::string folded(std::string_view text);
// Whether the text is in quotes of any kind: files of variables, and text copied from a chat, may have them.
[[nodiscard]] bool is_quoted(std::string_view text);

// A whole number of up to 64 bits, in any way to write it: "1000", "1000.0", "1e+03". With a unit the product has to be
// whole: "1.5s" is 1500 ms.
[[nodiscard]] std::optional<std::uint64_t> parse_count(std::string_view text);
// A count of things as people type it: also "10k", "1.5M", "10,000" and "10_000".
[[nodiscard]] std::optional<std::uint64_t> parse_amount(std::string_view text);
// A number that is not whole: "1000.5". For the error message.
[[nodiscard]] bool is_fraction(std::string_view text);
// A count of bytes with an optional unit: B, K/Ki/KiB, M/Mi/MiB, G/Gi/GiB, T/Ti/TiB (1024) or KB, MB, GB, TB (1000).
[[nodiscard]] std::optional<std::uint64_t> parse_bytes(std::string_view text);
// A count of milliseconds with an optional unit: ms, s, m, h.
[[nodiscard]] std::optional<std::uint64_t> parse_milliseconds(std::string_view text);
// A duration as Go writes it: "72h", "1h30m", "0.5s". Not negative, and less than 290 years.
[[nodiscard]] std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text);
// true/false, yes/no, on/off, 1/0.
[[nodiscard]] std::optional<bool> parse_bool(std::string_view text);

// The largest binary unit that divides the value: "64MiB", "1572864" stays "1536KiB".
[[nodiscard]] std::string format_bytes(std::uint64_t bytes);

// Parts between commas, blanks around them dropped, empty parts dropped.
[[nodiscard]] std::vector<std::string> split_list(std::string_view text);
[[nodiscard]] std::string join_list(const std::vector<std::string>& parts, std::string_view separator = ",");

// The candidate with the fewest edits to `name`, if that is close enough to be what was meant.
[[nodiscard]] std::optional<std::string> nearest_name(std::string_view name,
                                                      const std::vector<std::string>& candidates);

// True for a variable that Kubernetes injects for a Service (…_SERVICE_HOST, …_PORT_8090_TCP_ADDR). No option may have
// such a name.
[[nodiscard]] bool is_service_link_variable(std::string_view name);

}  // namespace whitewater::options
