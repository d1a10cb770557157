// etcd's flags about the cluster as options: how this member is reached, and how it founds or joins. Pure.
#pragma once

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_members(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
