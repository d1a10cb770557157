// The store's requests as calls to the source, and the source's pairs as the store's. Reactor thread.
#pragma once

#include <vector>

#include "standby/source/link.hpp"

namespace etcdserverpb {
class WatchResponse;
}  // namespace etcdserverpb

namespace whitewater::standby {

// A put, a deletion, a transaction, a compaction, a grant, a revocation or renewals. Sent at most once.
net::Awaitable<Answer<kv::CommandResponse>> write_at_source(Link* link, const kv::Command* command,
                                                            base::Instant deadline);
net::Awaitable<Answer<kv::RangeResponse>> read_at_source(Link* link, const kv::RangeRequest* request,
                                                         base::Instant deadline);
[[nodiscard]] std::vector<kv::Change> take_changes(etcdserverpb::WatchResponse& response);

}  // namespace whitewater::standby
