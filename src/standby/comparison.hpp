// One page of `whitewater standby verify`: the standby's keys and the source's, at one revision. Pure.
#pragma once

#include <string>
#include <vector>

#include "kv/store.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

struct OwnPage {
  std::vector<kv::KeyValue> pairs;
  std::uint64_t keys_left = 0;  // from its beginning on
  // For the same keys at the source. It has an end, because etcd counts all keys of a range, whatever the limit.
  kv::RangeRequest request;
};

// From the key `from` on; empty: from the first. Errors: compacted, future_revision.
[[nodiscard]] std::variant<kv::ErrorCode, OwnPage> read_own_page(const kv::Store& store, kv::Revision revision,
                                                                 const std::string& from);
[[nodiscard]] status::ComparedPage compare_page(const OwnPage& own, const kv::RangeResponse& source);

}  // namespace whitewater::standby
