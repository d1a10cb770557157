// These functions forward requests from a standby to the source cluster that it replicates. They convert the store's
// request types to gRPC calls, and the responses back to the store's types. They run on the reactor thread.
#pragma once

#include <vector>

#include "standby/source/link.hpp"

namespace etcdserverpb {
class WatchResponse;
}  // namespace etcdserverpb

namespace whitewater::standby {

// Forwards a put, deletion, transaction, compaction, lease grant, lease revocation or batch of renewals to the cluster
// that the standby replicates. The command is never resent once that cluster may have acted on it.
net::Awaitable<Answer<kv::CommandResponse>> write_at_source(Link* link, const kv::Command* command,
                                                            base::Instant deadline);
net::Awaitable<Answer<kv::RangeResponse>> read_at_source(Link* link, const kv::RangeRequest* request,
                                                         base::Instant deadline);
[[nodiscard]] std::vector<kv::Change> take_changes(etcdserverpb::WatchResponse& response);

}  // namespace whitewater::standby
