// A member that the program `etcd` has started. Its operator has written etcd's flags and knows no others, so messages
// name those, and a value that is too large for this machine is lowered where `whitewater serve` refuses it. Pure.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::options {

struct LoadedOptions;
struct OptionInputs;

// The program `etcd` sets it. Its name has no option's prefix, so that nobody takes it for an option.
inline constexpr const char* as_etcd_variable = "_WHITEWATER_AS_ETCD";
[[nodiscard]] bool is_started_as_etcd(const OptionInputs& inputs);

// Lowers max_request_bytes to what the memory allows, and warns of the variables that etcd's flags outweigh.
void fit_to_etcd(const OptionInputs& inputs, LoadedOptions& loaded);

// The text with each option as the program `etcd` takes it: as etcd's flag, or as a variable where etcd has none.
// Commands between backticks and parts of paths stay as they are.
[[nodiscard]] std::string in_etcd_terms(std::string_view text);

}  // namespace whitewater::options
