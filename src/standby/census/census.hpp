// A standby cluster replicates a source cluster, and clients should move to the standby before it takes over. Census
// tracks the clients that still use the source directly. The standby's leader keeps one Census for its whole term. The
// leader uses it to decide whether taking over is safe, and to report the remaining clients to the operator. Census
// does no I/O.
#pragma once

#include "standby/census/holders.hpp"
#include "standby/census/readers.hpp"
#include "standby/census/writers.hpp"

namespace whitewater::standby {

struct Census {
  Writers writers;
  Holders holders;
  Readers readers;

  // Returns the clients that bypass the standby and still use its source cluster. Clients that write are left out once
  // the standby has taken over, because the source then refuses all writes.
  [[nodiscard]] Findings findings(base::Instant now, const kv::Store& store) const {
    Findings all;
    if (store.standby().is_standby()) writers.add_findings(now, all);
    holders.add_findings(now, store, all);
    readers.add_findings(now, all);
    return all;
  }
};

}  // namespace whitewater::standby
