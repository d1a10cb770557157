// etcd's flags and environment as the options of `whitewater serve`, for tools that start a program called `etcd`: test
// suites, Patroni, pifpaf. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "etcd/translation.hpp"

namespace whitewater::etcd {

// `arguments`: without the program's name. A flag outweighs its variable, ETCD_NAME for --name.
[[nodiscard]] Translation translate(const std::vector<std::string>& arguments,
                                    const std::map<std::string, std::string>& environment);

}  // namespace whitewater::etcd
