// These functions determine what a write command reads: the pairs in its response, and the values that `ignore_value`
// copies. Applying an entry must not fail because of the size of those reads, since members differ in memory and
// version. So the member that proposes the command checks the size beforehand. The functions do no I/O.
#pragma once

#include <cstdint>

#include "kv/types.hpp"

namespace whitewater::kv {

// Summarizes how much a write command may read, summed over all branches of a transaction.
struct ReadExtent {
  std::uint64_t reads = 0;
  // An upper bound on the number of key-value pairs that the command reads. A range read whose limit is large or absent
  // is not counted here, and sets `is_open_ended` instead.
  std::uint64_t pairs_max = 0;
  // True if some range read has no limit or a large one, so that `pairs_max` is not an upper bound.
  bool is_open_ended = false;
};
[[nodiscard]] ReadExtent extent_of_reads(const Command& write);

// Converts a write command into a read-only transaction. Its result contains the key-value pairs that the command would
// have to read if it were applied now, such as those for `prev_kv`.
[[nodiscard]] TxnRequest reads_of(const Command& write);

}  // namespace whitewater::kv
