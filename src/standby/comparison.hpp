// Compares one page of the standby's keys with the source's keys at the same revision, for `whitewater standby verify`.
// The code does no I/O.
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
  // The request that reads the same key range from the source. The range is bounded because etcd counts all keys of a
  // range, whatever the limit.
  kv::RangeRequest request;
};

// Reads one page of the standby's keys at `revision`. The page starts at the key `from`, or at the first key if `from`
// is empty. The possible errors are compacted and future_revision.
[[nodiscard]] std::variant<kv::ErrorCode, OwnPage> read_own_page(const kv::Store& store, kv::Revision revision,
                                                                 const std::string& from);
[[nodiscard]] status::ComparedPage compare_page(const OwnPage& own, const kv::RangeResponse& source);

}  // namespace whitewater::standby
