// `whitewater standby verify` checks that a standby has the same keys as the source cluster that it replicates. These
// functions compare one page of keys at a given revision. They do no I/O.
#pragma once

#include <string>
#include <vector>

#include "kv/store.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

struct OwnPage {
  std::vector<kv::KeyValue> pairs;
  // The number of keys in the store from the start of this page onward, including those of this page.
  std::uint64_t keys_left = 0;
  // The request that reads the same key range from the standby's source cluster, for comparison. Unless this is the
  // last page, the range ends after the last key in `pairs`. An open-ended range with a limit would be slow, because
  // etcd would still count all remaining keys for every page.
  kv::RangeRequest request;
};

// Reads one page of the standby's keys at `revision`. The page starts at the key `from`, or at the first key if `from`
// is empty. The possible errors are compacted and future_revision.
[[nodiscard]] std::variant<kv::ErrorCode, OwnPage> read_own_page(const kv::Store& store, kv::Revision revision,
                                                                 const std::string& from);
[[nodiscard]] status::ComparedPage compare_page(const OwnPage& own, const kv::RangeResponse& source);

}  // namespace whitewater::standby
