// Every flag of etcd 3.4 to 3.7, and what becomes of it here. The parsers and `etcd --help` read this one table. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace whitewater::etcd {

enum class Effect : std::uint8_t {
  passed_on,    // to the option of `whitewater serve` with the same name
  interpreted,  // by the code of its subject
  harmless,     // is so here in any case, or tunes a part of etcd that has no counterpart
  warned,       // has no effect, which its user may want to know
  refused,      // to start without it would be wrong
};

struct Flag {
  std::string_view name;
  Effect effect;
  std::string_view text;          // what it does here, or why it does not
  bool is_switch = false;         // may stand without a value, and never takes the next argument for one
  bool takes_any_value = false;   // although it is a switch
  bool is_guard = false;          // keeps somebody out
  std::string_view neutral = {};  // a value that asks for nothing, beside the empty one and false
};

// Also by its name with "experimental-" in front. Null if there is none.
[[nodiscard]] const Flag* find_flag(std::string_view name);
// "; did you mean data-dir?", or nothing.
[[nodiscard]] std::string suggest_flag(std::string_view name);
// The whole of `etcd --help`.
[[nodiscard]] std::string help_text();

inline constexpr std::string_view experimental_prefix = "experimental-";

}  // namespace whitewater::etcd
