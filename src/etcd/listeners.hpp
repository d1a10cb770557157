// Translates etcd's listen URLs and TLS flags into the options that control which clients and peers may connect at
// which address. It does no I/O.
#pragma once

#include <map>
#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// Removes the client TLS flags if no client URL uses TLS, and likewise for peers, with a warning. etcd ignores such
// unused flags. Whitewater would validate them, and might refuse to start.
void drop_unused_tls(Settings& settings, const std::map<std::string, std::string>& environment, Translation& out);
// Removes advertised URLs with port 0, with a warning. Test suites advertise such URLs, but nobody can connect to them.
void drop_undialable_urls(Settings& settings, Translation& out);
void add_listeners(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
