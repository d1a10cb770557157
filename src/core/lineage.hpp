// A Lineage summarizes a member's log, so that two members can detect that they hold different histories
// (docs/decisions/0011). Raft assumes that an index and a term identify an entry, and that a committed entry never
// changes. Neither is true once a majority has been restored from older copies of its disks and has committed different
// entries. This file has only plain values.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/types.hpp"

namespace whitewater::core {

// The maximum number of terms in a Lineage, which lists the index range of each term in a member's log. Only the newest
// terms are kept, so that the list fits into one packet together with the rest of a peer handshake.
inline constexpr std::size_t lineage_spans_max = 64;
inline constexpr std::size_t lineage_bytes_max = 2560;

// A range of log entries, from `first` to `last` inclusive, that all have the term `term`.
struct TermSpan {
  Index first;
  Index last;
  Term term;
  // A checksum of the index and request id of the second log entry in this term. After disks are restored from older
  // copies, a different leader can be elected for the same term, and this checksum tells the two logs apart. The first
  // entry cannot, because it is always the same no-op. The value is zero if the second entry is unknown or was not
  // proposed by a request.
  std::uint32_t stamp = 0;
  bool operator==(const TermSpan&) const = default;
};

struct Lineage {
  // The index range of each term, in log order. An installed snapshot may leave a gap between two ranges.
  std::vector<TermSpan> spans;
  Index committed;
  bool operator==(const Lineage&) const = default;

  void append(const Entry& entry);
  // Records that the entries from `first` to `last` have this term. They must come after every entry that is recorded.
  void extend(Index first, Index last, Term term);
  void truncate_from(Index index);
  [[nodiscard]] std::optional<Term> term_at(Index index) const;
};

// The state of the log as recovery finds it after a restart.
struct LogStart {
  // The terms of all retained entries, in log order. The list is empty if the log is empty.
  std::vector<TermRun> terms;
  std::optional<Term> prev_term;  // The term of the entry before the first retained entry, if it is known.
  Index last_index;  // The index of the last entry, or zero if the log is empty. All entries up to it are durable.
  // The newest entries, contiguous and ending at `last_index`. They include at least all entries after the applied
  // index.
  std::deque<Entry> entries;
};

// Rebuilds the Lineage (the index range of each term) from `log` after a restart. `noted` is the Lineage that was last
// saved to disk. It supplies the terms of compacted entries, and the checksums of entries that are not in memory.
[[nodiscard]] Lineage lineage_of(const LogStart& log, const Lineage& noted, Index committed);

// Returns the first index at which the two logs are known to differ, or nullopt if both may belong to the same history.
[[nodiscard]] std::optional<Index> find_fork(const Lineage& one, const Lineage& other);

[[nodiscard]] std::string encode(const Lineage& lineage);
// Decodes a lineage. Returns nullopt if the bytes are malformed.
[[nodiscard]] std::optional<Lineage> decode_lineage(std::string_view bytes);

}  // namespace whitewater::core
