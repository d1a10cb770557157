// Imports the files of a real etcd before a member opens its data directory, and then renames them so that nobody
// mistakes them for current data. The import blocks until it is done. No listener is open yet at that point.
#pragma once

#include "base/log_line.hpp"
#include "options/options.hpp"

namespace whitewater::server {

// Starts or completes the import of etcd's data, if one is due. Throws FatalError if that fails, or if the directory
// contains an interrupted restore.
void maybe_import_etcd(const options::Options& options, base::LogSink& sink);

}  // namespace whitewater::server
