// What a member looks at again and again while it runs. Each loop ends only by cancellation.
#pragma once

#include "net/reactor.hpp"
#include "options/options.hpp"

namespace whitewater::server {

struct Parts;
class WatchedTls;

// The options file.
net::Awaitable<void> watch_config(Parts* parts);
// The files of the clients' TLS.
net::Awaitable<void> watch_tls(WatchedTls* files);
// Takes over the options that may change while the process runs.
void take_live_options(Parts& parts, const options::Options& changed);
// The own StatefulSet states how many members found the cluster, where the account may read it. Read repeatedly until
// there is a cluster, because it may be scaled before.
net::Awaitable<void> learn_founders(Parts* parts);
// Once there is a cluster, the StatefulSet tells the leader which silent members are still wanted and must be kept.
net::Awaitable<void> watch_replicas(Parts* parts);
// Keeps current what other members and operators are told of this member.
net::Awaitable<void> watch_member(Parts* parts);
// Reads the store now and then, to notice damage before a client does.
net::Awaitable<void> watch_store(Parts* parts);

}  // namespace whitewater::server
