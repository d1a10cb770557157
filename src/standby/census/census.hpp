// Census tracks which clients still use the source directly. The leader keeps one for its whole term, so the check
// before a promotion, `status` and the monitoring after a promotion all see the same data. It does no I/O.
#pragma once

#include "standby/census/holders.hpp"
#include "standby/census/readers.hpp"
#include "standby/census/writers.hpp"

namespace whitewater::standby {

struct Census {
  Writers writers;
  Holders holders;
  Readers readers;

  // Returns the clients that still use the source. Writers are left out after a promotion, because a fenced source
  // accepts no writes.
  [[nodiscard]] Findings findings(base::Instant now, const kv::Store& store) const {
    Findings all;
    if (store.standby().is_standby()) writers.add_findings(now, all);
    holders.add_findings(now, store, all);
    readers.add_findings(now, all);
    return all;
  }
};

}  // namespace whitewater::standby
