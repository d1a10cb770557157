// These functions query every member of a standby's source cluster. They first try the addresses in the option
// source_endpoints. If a member is not reached that way, they try the URLs that it advertises. The functions never
// fail: their results state what they could not find out. They run on the reactor thread.
#pragma once

#include "standby/source/link.hpp"

namespace whitewater::standby {

struct OwnLimits {
  std::uint64_t txn_ops = 0;
  std::uint64_t request_bytes = 0;
  std::uint64_t quota_bytes = 0;
  bool compacts = false;       // Whether this cluster has automatic compaction enabled.
  bool was_compacted = false;  // Whether the standby has copied a compaction from the source.
  // Whether this standby requires client certificates because the cluster that it replicates does.
  bool asks_certificates = false;
};

// Tries every address of the cluster that the standby replicates, over new connections, and returns which of them
// answer.
net::Awaitable<Reach> probe_source(const LinkContext* context);
net::Awaitable<Scrape> scrape_source(Link* link);
net::Awaitable<Audit> audit_source(const LinkContext* context, OwnLimits own);

}  // namespace whitewater::standby
