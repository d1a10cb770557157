// etcd's listen URLs and TLS flags as options: who gets in at which address. Pure.
#pragma once

#include <map>
#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// Where no URL has TLS, etcd starts whatever its TLS flags say. Takes out those that would stop the start here, and warns.
void drop_unused_tls(Settings& settings, const std::map<std::string, std::string>& environment, Translation& out);
// Test suites advertise port 0, at which nobody can be reached. Takes such URLs out, and warns.
void drop_undialable_urls(Settings& settings, Translation& out);
void add_listeners(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
