// Writes the files that --auto-tls and --peer-auto-tls stand for, before the server starts.
#pragma once

#include "etcd/translation.hpp"

namespace whitewater::etcd {

void make_files(const Translation& translation);

}  // namespace whitewater::etcd
