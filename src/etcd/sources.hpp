// Reads etcd's settings from the command line, with the syntax of Go's package `flag`, and from the ETCD_* environment
// variables. It does no I/O.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// Returns the settings from the flags and the environment. `arguments` excludes the program's name. A flag overrides
// its variable, so --name overrides ETCD_NAME.
[[nodiscard]] Settings read_flags_and_variables(const std::vector<std::string>& arguments,
                                                const std::map<std::string, std::string>& environment,
                                                Translation& out);

}  // namespace whitewater::etcd
