// salvage(): what is left of a log that recover() refuses as corrupt or unreadable. It reads every block, finds every
// whole batch wherever it lies, and says where the log ended and with which vote, if that can be proven. Pure: the bytes
// come through LogImage, and a block that cannot be read counts as damaged. Any thread. It changes nothing, and does
// not say which entries belong to the log: the caller follows the terms back from the end.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "log/recovery.hpp"
#include "log/types.hpp"

namespace whitewater::log {

// The entries [batch.first, batch.last] are of this term and lie in this batch.
struct SalvagedPiece {
  Term term;
  Term prev_term;  // as in EntrySpan
  BatchRef batch;
  std::uint32_t found_at_bytes = 0;  // differs from the batch's own offset after a misdirected write
};

struct SalvagedLog {
  // Zero if no segment header is readable. The rest may be known even then.
  NodeId node;
  ClusterId cluster;
  std::uint64_t log_id = 0;         // without a header: one that fits the batches, or zero
  Incarnation next_incarnation{1};  // greater than any that is found

  std::optional<core::HardState> hard_state;  // nothing: the vote and the end cannot be proven
  Index last_index;                           // where the log ended; valid with hard_state
  Term last_term;                             // zero: not known

  // Every whole entry, also superseded and released ones and those of a torn tail. Maximal, by term and then by index.
  std::vector<EntrySpan> spans;

  std::vector<SalvagedPiece> pieces;  // where they lie, in the same order and without overlap
  std::vector<Slot> idle_slots;       // that take no part in the proof of the end
};

[[nodiscard]] SalvagedLog salvage(LogImage& image);

// The entries of this term from `first` on, up to `last`, the first gap or `bytes_max`; at least one if it is whole.
[[nodiscard]] std::vector<core::Entry> read_salvaged(LogImage& image, const SalvagedLog& log, Index first, Index last,
                                                     Term term, std::size_t bytes_max);

// A file that is cut to this size still tells what it was used for.
inline constexpr std::uint32_t spare_slot_kept_bytes = 8192;
// The slots whose files may be cut to spare_slot_kept_bytes: another salvage then finds the same end, the same vote and
// the same entries above `upto`. None if the vote is not proven.
[[nodiscard]] std::vector<Slot> spare_slots(const SalvagedLog& log, Index upto);

}  // namespace whitewater::log
