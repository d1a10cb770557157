// The questions for every member of the source, where all others go to one. A member is tried at each address of source_endpoints,
// and else at the URLs that it advertises. None of these fails: each says what it could not find out. Reactor thread.
#pragma once

#include "standby/source/link.hpp"

namespace whitewater::standby {

struct OwnLimits {
  std::uint64_t txn_ops = 0;
  std::uint64_t request_bytes = 0;
  std::uint64_t quota_bytes = 0;
  bool compacts = false;           // by itself
  bool was_compacted = false;      // by the source
  bool asks_certificates = false;  // of its clients, as the source does
};

// Over connections of its own.
net::Awaitable<Reach> probe_source(const LinkContext* context);
net::Awaitable<Scrape> scrape_source(Link* link);
net::Awaitable<Audit> audit_source(const LinkContext* context, OwnLimits own);

}  // namespace whitewater::standby
