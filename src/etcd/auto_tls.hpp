// Generates the certificate and secret files for --auto-tls and --peer-auto-tls before the server starts.
#pragma once

#include "etcd/translation.hpp"

namespace whitewater::etcd {

void make_files(const Translation& translation);

}  // namespace whitewater::etcd
