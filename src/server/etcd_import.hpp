// What happens to a data directory before a member opens it: the files of a real etcd are imported, and put away so
// that nobody takes them for current data. Blocks for as long as that takes; nothing listens yet.
#pragma once

#include "base/log_line.hpp"
#include "options/options.hpp"

namespace whitewater::server {

// Also refuses what an interrupted restore has left. Throws FatalError.
void maybe_import_etcd(const options::Options& options, base::LogSink& sink);

}  // namespace whitewater::server
