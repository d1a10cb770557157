// The file format of the `export` and `import` commands: a single map from keys to values, in JSON or YAML. These
// functions do no I/O.
//
// In a key, \xNN stands for one byte, and a backslash is written as \x5c. A value is a string if it is text, and
// otherwise {"base64": "..."}.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace whitewater::undo {

inline constexpr std::size_t key_file_bytes_max = 256UL << 20;

using Pairs = std::map<std::string, std::string>;
enum class KeyFileForm : std::uint8_t { json, yaml };

// Returns the map entry for one key and value, without a trailing comma or newline.
[[nodiscard]] std::string format_entry(KeyFileForm form, std::string_view key, std::string_view value);
// Parses the content of a key file, as JSON if it begins with { and otherwise as YAML. Invalid input throws
// base::FatalError (usage), whose message gives the file name and the location.
[[nodiscard]] Pairs read_key_file(const std::string& name, const std::string& bytes);

}  // namespace whitewater::undo
