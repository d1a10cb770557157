// Translates etcd's logging flags (level, format, outputs and rotation) into Whitewater's options. It does no I/O.
#pragma once

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_logging(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
