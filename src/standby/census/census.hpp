// Census tracks the clients that have not moved to a standby yet and still use the source cluster that it replicates.
// The standby's leader keeps one Census for its whole term, and consults it before the standby takes over from the
// source, afterwards, and for `status`. It does no I/O.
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
