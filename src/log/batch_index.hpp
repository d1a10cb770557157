// BatchIndex maps a log entry to the batch on disk that holds it. TermRuns stores the term of every entry, as runs of
// entries with the same term. Both are updated when the log is truncated, reset or released. The planner and recovery
// keep them in memory only.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "log/types.hpp"

namespace whitewater::log {

class BatchIndex {
 public:
  // Appends a batch to the index. `ref.first` must be greater than the last indexed entry; if it is not, call
  // truncate_from() first.
  void add(const BatchRef& ref);
  void truncate_from(Index from);
  void clear() { refs_.clear(); }
  // Forgets the batches of all segments whose sequence number is below `first_live`.
  void drop_segments_before(std::uint64_t first_live);
  [[nodiscard]] const BatchRef* locate(Index index) const;
  [[nodiscard]] bool empty() const { return refs_.empty(); }
  [[nodiscard]] Index first() const { return refs_.front().first; }
  [[nodiscard]] const std::deque<BatchRef>& refs() const { return refs_; }

 private:
  std::deque<BatchRef> refs_;  // The batches, ordered by `first`. Their entry ranges do not overlap.
};

// Stores the terms of the log entries in (boundary(), last()]. It also stores the term of the entry at boundary(), if
// the caller provided it.
class TermRuns {
 public:
  // Forgets all entries. The next appended entry must have the index `boundary` + 1.
  void reset(Index boundary, Term boundary_term);
  void append(Index index, Term term);
  // Forgets the entries from `from` on. `prev_term` is the term of entry `from` - 1. It is needed if that entry is
  // older than all entries whose terms are stored here.
  void truncate_from(Index from, Term prev_term);
  // Forgets the entries before `first`. The term of entry `first` - 1 remains available from term_at().
  void drop_before(Index first);
  // Returns the term of the entry at `index`, or zero if it is not known.
  [[nodiscard]] Term term_at(Index index) const;
  [[nodiscard]] Index boundary() const { return boundary_; }
  [[nodiscard]] Index last() const { return last_; }
  [[nodiscard]] const std::deque<TermRun>& runs() const { return runs_; }

 private:
  Index boundary_;
  Term boundary_term_;
  Index last_;
  std::deque<TermRun> runs_;
};

}  // namespace whitewater::log
