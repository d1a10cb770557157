// salvage() extracts what is left of a log that recover() rejects as corrupt or unreadable. It reads every block and
// finds every intact batch, wherever it lies. It also returns the log's last entry and the hard state, unless the
// damage makes those uncertain. It does not decide which entries belong to the log: the caller does that by following
// the terms back from the last entry.
//
// It reads only through LogImage, changes nothing, and may run on any thread. An unreadable block counts as damaged.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "log/recovery.hpp"
#include "log/types.hpp"

namespace whitewater::log {

// A range of salvaged entries, [batch.first, batch.last], that have the same term and lie in the same batch.
struct SalvagedPiece {
  Term term;
  Term prev_term;  // The term of entry batch.first - 1, or zero if it is unknown.
  BatchRef batch;
  // The offset at which the batch was found. After a misdirected write, it differs from the offset in the batch's
  // header.
  std::uint32_t found_at_bytes = 0;
};

struct SalvagedLog {
  // `node` and `cluster` are zero if no segment header is readable. The other fields may be valid even then.
  NodeId node;
  ClusterId cluster;
  // The log's id. If no segment header is readable, it is an id that matches the batch checksums, or zero if none was
  // found.
  std::uint64_t log_id = 0;
  Incarnation next_incarnation{1};  // An incarnation greater than any that was found in the files.

  // The last term and vote that the log recorded. It is nullopt if damaged parts of the log could hide a later vote or
  // later entries.
  std::optional<core::HardState> hard_state;
  Index last_index;  // The index of the log's last entry. It is valid only if `hard_state` is set.
  Term last_term;    // The term of the entry at `last_index`, or zero if it is unknown.

  // All intact entries, including truncated and released ones and those of a torn last write. Each span is as long as
  // possible, and the spans are sorted by term and then by index.
  std::vector<EntrySpan> spans;

  // The disk locations of the entries in `spans`, in the same order and without overlap.
  std::vector<SalvagedPiece> pieces;
  // The segment files that salvage() did not need in order to determine the log's last entry, term and vote.
  std::vector<Slot> idle_slots;
};

[[nodiscard]] SalvagedLog salvage(LogImage& image);

// Reads the salvaged entries of `term` from index `first` on. It stops after `last`, at the first gap or at
// `bytes_max`, but returns at least one entry if the entry at `first` is intact.
[[nodiscard]] std::vector<core::Entry> read_salvaged(LogImage& image, const SalvagedLog& log, Index first, Index last,
                                                     Term term, std::size_t bytes_max);

// A segment file that is truncated to this size keeps its header and its first batch header, which show what the file
// was used for.
inline constexpr std::uint32_t spare_slot_kept_bytes = 8192;
// Returns the segment files of a damaged log that may be truncated to spare_slot_kept_bytes to free disk space. The
// caller must no longer need the entries up to index `upto`. The returned files hold no later entry, and are not needed
// to determine the log's last index and vote. Returns no files if `log.hard_state` is unknown.
[[nodiscard]] std::vector<Slot> spare_slots(const SalvagedLog& log, Index upto);

}  // namespace whitewater::log
