// Translates etcd's listen URLs and TLS flags into the options that control which clients and peers may connect at
// which address. It does no I/O.
#pragma once

#include <map>
#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// Removes the TLS flags for clients or peers, with a warning, if none of their URLs uses TLS. etcd starts in that case
// whatever the flags say, but they could prevent Whitewater from starting.
void drop_unused_tls(Settings& settings, const std::map<std::string, std::string>& environment, Translation& out);
// Removes advertised URLs with port 0, with a warning. Test suites advertise such URLs, but nobody can connect to them.
void drop_undialable_urls(Settings& settings, Translation& out);
void add_listeners(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
