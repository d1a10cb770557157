// Adapts the options of a member that was started through the `etcd` compatibility program. Its operator knows only
// etcd's flags, so messages use those names. A value that is too large for this machine is lowered, whereas `whitewater
// serve` would reject it. These functions do no I/O.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::options {

struct LoadedOptions;
struct OptionInputs;

// The environment variable that the `etcd` compatibility program sets when it starts a member. Its name lacks the
// prefix of the option variables, so that it cannot be mistaken for an option.
inline constexpr const char* as_etcd_variable = "_WHITEWATER_AS_ETCD";
[[nodiscard]] bool is_started_as_etcd(const OptionInputs& inputs);

// Lowers max_request_bytes to what the member's memory allows. Also warns about each WHITEWATER_* environment variable
// that has no effect because a flag from the `etcd` program overrides it.
void fit_to_etcd(const OptionInputs& inputs, LoadedOptions& loaded);

// Returns `text` with each option name replaced by the matching etcd flag, or by the option's environment variable if
// etcd has no such flag. Commands in backticks and parts of paths are left unchanged.
[[nodiscard]] std::string in_etcd_terms(std::string_view text);

}  // namespace whitewater::options
