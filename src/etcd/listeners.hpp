// etcd's listen URLs and TLS flags as options: who gets in at which address. Pure.
#pragma once

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_listeners(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
