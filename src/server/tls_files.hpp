// Loads the TLS files that the options specify, for client connections and for connections between members.
#pragma once

#include <memory>

#include "net/member_tls.hpp"
#include "options/options.hpp"
#include "server/watched_tls.hpp"

namespace whitewater::server {

// These two functions load the TLS files for clients and for members. Each returns null if the options specify no such
// files, and throws FatalError(usage) with the cause if the files are not usable.
[[nodiscard]] std::unique_ptr<WatchedTls> watch_client_tls(const options::Options& options, base::LogSink& sink);
[[nodiscard]] std::unique_ptr<WatchedTls> watch_member_tls(const options::Options& options,
                                                           const net::MemberNames& names, base::LogSink& sink);
// Loads all TLS files once, and throws FatalError(usage) if any is not usable. A member calls this on its first start, before it
// touches the data directory, so that a bad certificate stops it before it has imported etcd's data.
void check_tls_files(const options::Options& options, base::LogSink& sink);

}  // namespace whitewater::server
