// Where etcd's settings come from: its flags, which are written as Go's package `flag` reads them, and its variables.
// Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// `arguments`: without the program's name. A flag outweighs its variable, ETCD_NAME for --name.
[[nodiscard]] Settings read_flags_and_variables(const std::vector<std::string>& arguments,
                                                const std::map<std::string, std::string>& environment,
                                                Translation& out);

}  // namespace whitewater::etcd
