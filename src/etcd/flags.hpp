// The table of every flag of etcd 3.4 to 3.7, and of how Whitewater treats it. Both the parsers and `etcd --help` use
// this table.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::etcd {

enum class Effect : std::uint8_t {
  passed_on,    // The flag is passed on to the option of `whitewater serve` with the same name.
  interpreted,  // The flag is translated by dedicated code, such as that for listeners or logging.
  harmless,     // The flag is ignored. It asks for what Whitewater always does, or tunes a part that only etcd has.
  warned,       // The flag has no effect, and a warning tells the user so.
  // Whitewater refuses to start if this etcd flag is set, because it does not support the flag and must not ignore it.
  refused,
};

struct Flag {
  std::string_view name;
  Effect effect;
  // The help text, which explains what the flag does in Whitewater or why it does nothing.
  std::string_view text;
  // Whether the flag is boolean. It may then appear without a value, and never consumes the next argument.
  bool is_switch = false;
  // Whether the flag accepts any value after "=", although it is a boolean switch.
  bool takes_any_value = false;
  // Whether the flag is a security setting that restricts access.
  bool is_guard = false;
  // A value that is equivalent to not setting the flag, in addition to the empty value and "false".
  std::string_view neutral = {};
};

// Returns the flag with this name, or null if etcd has no such flag. The name may have the prefix "experimental-".
[[nodiscard]] const Flag* find_flag(std::string_view name);
// Returns a hint for a misspelt flag, such as "; did you mean data-dir?". Returns an empty string if no flag has a
// similar name.
[[nodiscard]] std::string suggest_flag(std::string_view name);
// Returns the complete output of `etcd --help`.
[[nodiscard]] std::string help_text();

inline constexpr std::string_view experimental_prefix = "experimental-";

}  // namespace whitewater::etcd
