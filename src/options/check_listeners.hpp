// Checks the addresses that a member listens on. They must be well-formed, must not overlap, and must have the
// settings, such as certificates, that they need to accept connections. These functions do no I/O.
#pragma once

#include <string>
#include <vector>

#include "options/options.hpp"

namespace whitewater::options {

// Expands each listen address without a host, such as ":8090", to "[::]:8090", which means all IPv4 and IPv6 addresses.
void complete_listen_addresses(Options& options);
void check_listeners(const Options& options, std::vector<std::string>& errors);

}  // namespace whitewater::options
