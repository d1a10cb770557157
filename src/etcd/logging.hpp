// etcd's flags about its log as options: level, format, outputs and their rotation. Pure.
#pragma once

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_logging(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
