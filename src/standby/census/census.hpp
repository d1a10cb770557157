// Census: who still uses the source. The leader keeps one for its whole term, so the check, `status` and a promoted cluster all
// see the same. Pure.
#pragma once

#include "standby/census/holders.hpp"
#include "standby/census/readers.hpp"
#include "standby/census/writers.hpp"

namespace whitewater::standby {

struct Census {
  Writers writers;
  Holders holders;
  Readers readers;

  // A fenced source has no writers.
  [[nodiscard]] Findings findings(base::Instant now, const kv::Store& store) const {
    Findings all;
    if (store.standby().is_standby()) writers.add_findings(now, all);
    holders.add_findings(now, store, all);
    readers.add_findings(now, all);
    return all;
  }
};

}  // namespace whitewater::standby
