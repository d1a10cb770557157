// Translates etcd's flags and feature gates for corruption checks into options for Whitewater's scrub and its
// comparison of stores between members. Both always run, so a flag can only request more checking: a comparison at
// startup, or a shorter interval. This code does no I/O.
#pragma once

#include <map>
#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_corruption_checks(const Settings& settings, const std::map<std::string, std::string>& environment,
                           Translation& out);

}  // namespace whitewater::etcd
