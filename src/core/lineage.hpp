// Lineage: a summary of a member's log, by which two members can tell that they hold different histories
// (docs/decisions/0011). Raft assumes that an index and a term identify an entry, and that a committed entry never changes.
// Neither holds once a majority has gone back to older copies of its disks and has committed other entries. Plain values.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/types.hpp"

namespace whitewater::core {

// A lineage keeps only the newest terms, so that it fits into one packet together with the rest of a handshake.
inline constexpr std::size_t lineage_spans_max = 64;
inline constexpr std::size_t lineage_bytes_max = 2560;

// The entries from `first` to `last` have this term.
struct TermSpan {
  Index first;
  Index last;
  Term term;
  // A checksum of the term's second entry, which tells apart two leaders that were elected for the same term. The first
  // entry cannot do that, because it is always the same no-op. Zero: the entry is not known, or nobody has proposed it.
  std::uint32_t stamp = 0;
  bool operator==(const TermSpan&) const = default;
};

struct Lineage {
  std::vector<TermSpan> spans;  // in the order of the log; a snapshot may leave a gap between two of them
  Index committed;
  bool operator==(const Lineage&) const = default;

  void append(const Entry& entry);
  // Records that the entries from `first` to `last` have this term. They must come after every entry that is recorded.
  void extend(Index first, Index last, Term term);
  void truncate_from(Index index);
  [[nodiscard]] std::optional<Term> term_at(Index index) const;
};

// What a restart knows about the log.
struct LogStart {
  std::vector<TermRun> terms;     // of all retained entries, in order; empty for an empty log
  std::optional<Term> prev_term;  // of the entry before the first retained one, where it is known
  Index last_index;               // zero for an empty log; all of it is durable
  std::deque<Entry> entries;  // the newest entries, contiguous up to last_index; at least those after the applied index
};

// The lineage of a log after a restart. `noted` is the one that the member has last written down. It supplies only what the
// log does not show any more: the released terms, and the stamps of entries that are not in memory.
[[nodiscard]] Lineage lineage_of(const LogStart& log, const Lineage& noted, Index committed);

// The first index at which the two histories are known to differ; empty if both may be parts of one history.
[[nodiscard]] std::optional<Index> find_fork(const Lineage& one, const Lineage& other);

[[nodiscard]] std::string encode(const Lineage& lineage);
// Empty if the bytes are malformed.
[[nodiscard]] std::optional<Lineage> decode_lineage(std::string_view bytes);

}  // namespace whitewater::core
