// The TLS files that the options name, for clients and for members.
#pragma once

#include <memory>

#include "net/member_tls.hpp"
#include "options/options.hpp"
#include "server/watched_tls.hpp"

namespace whitewater::server {

// Each returns null if the options name no such files, and throws FatalError(usage) with the cause if they are not usable.
[[nodiscard]] std::unique_ptr<WatchedTls> watch_client_tls(const options::Options& options, base::LogSink& sink);
[[nodiscard]] std::unique_ptr<WatchedTls> watch_member_tls(const options::Options& options,
                                                           const net::MemberNames& names, base::LogSink& sink);
// Before the first start changes the data directory, which may be etcd's: throws as those two do.
void check_tls_files(const options::Options& options, base::LogSink& sink);

}  // namespace whitewater::server
