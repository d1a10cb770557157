// What a write reads: the pairs of its answer, and the values that `ignore_value` copies. Apply must not refuse an
// entry for their size, because members differ in memory and version. So the member that proposes it looks first. Pure.
#pragma once

#include <cstdint>

#include "kv/types.hpp"

namespace whitewater::kv {

// Of all branches together.
struct ReadExtent {
  std::uint64_t reads = 0;
  std::uint64_t pairs_max = 0;  // of the reads that have one key or a small limit
  bool is_open_ended = false;   // there are others
};
[[nodiscard]] ReadExtent extent_of_reads(const Command& write);

// A transaction that only reads, and reads what `write` would if it were applied now.
[[nodiscard]] TxnRequest reads_of(const Command& write);

}  // namespace whitewater::kv
