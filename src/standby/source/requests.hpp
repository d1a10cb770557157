// Sends the store's request types to the source as gRPC calls, and converts the source's responses to the store's
// types. The functions run on the reactor thread.
#pragma once

#include <vector>

#include "standby/source/link.hpp"

namespace etcdserverpb {
class WatchResponse;
}  // namespace etcdserverpb

namespace whitewater::standby {

// Forwards a put, deletion, transaction, compaction, lease grant, lease revocation or batch of renewals to the source.
// The command is never resent once the source may have acted on it.
net::Awaitable<Answer<kv::CommandResponse>> write_at_source(Link* link, const kv::Command* command,
                                                            base::Instant deadline);
net::Awaitable<Answer<kv::RangeResponse>> read_at_source(Link* link, const kv::RangeRequest* request,
                                                         base::Instant deadline);
[[nodiscard]] std::vector<kv::Change> take_changes(etcdserverpb::WatchResponse& response);

}  // namespace whitewater::standby
