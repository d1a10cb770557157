// etcd's checks for corruption, by their flags and by their feature gates, as options of the scrub and of the comparison
// between members. Those run in any case, so a flag can only ask for more: a comparison at the start, or a shorter
// interval. Pure.
#pragma once

#include <map>
#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_corruption_checks(const Settings& settings, const std::map<std::string, std::string>& environment,
                           Translation& out);

}  // namespace whitewater::etcd
