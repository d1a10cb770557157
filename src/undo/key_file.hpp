// The file of `export` and `import`: one map from keys to values, in JSON or YAML. Pure.
//
// In a key, \xNN is a byte, and a backslash is written \x5c. A value is a text, or {"base64": "..."} for any other bytes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace whitewater::undo {

inline constexpr std::size_t key_file_bytes_max = 256UL << 20;

using Pairs = std::map<std::string, std::string>;
enum class KeyFileForm : std::uint8_t { json, yaml };

// Returns the entry of one key, without a comma or a line feed at its end.
[[nodiscard]] std::string format_entry(KeyFileForm form, std::string_view key, std::string_view value);
// A file that begins with { is JSON. A fault leaves as base::FatalError (usage), which names the file and the place.
[[nodiscard]] Pairs read_key_file(const std::string& name, const std::string& bytes);

}  // namespace whitewater::undo
