// LogView is the Raft core's in-memory view of the log. It holds the term of every retained index, and the newest
// entries in full. It does no I/O. Entries after durable_index() are not on this member's disk yet. Entries before
// cached_from() have been evicted from memory, and the leader requests them with an Output::LogRead.
#pragma once

#include <boost/circular_buffer.hpp>
#include <optional>
#include <vector>

#include "core/lineage.hpp"
#include "core/types.hpp"

namespace whitewater::core {

class LogView {
 public:
  explicit LogView(LogStart start);

  // Returns the oldest retained index, or last_index() + 1 if no entry is retained.
  [[nodiscard]] Index first_index() const { return first_; }
  [[nodiscard]] Index last_index() const { return last_; }
  [[nodiscard]] Term last_term() const;
  [[nodiscard]] Index durable_index() const { return durable_; }
  [[nodiscard]] Index cached_from() const { return Index(last_.value + 1 - entries_.size()); }
  [[nodiscard]] const std::vector<TermRun>& terms() const { return terms_; }
  [[nodiscard]] std::size_t cached_bytes() const { return cached_bytes_; }

  // Returns the term of the entry at `index`, or term 0 for index 0. For an entry that was released (compacted away) or
  // lies past the end, it returns nullopt and never a wrong term (hazard S21). The term of the newest released entry
  // stays known, because that entry precedes the first retained one.
  [[nodiscard]] std::optional<Term> term_at(Index index) const;
  [[nodiscard]] bool matches(Index index, Term term) const { return term_at(index) == term; }
  // Returns true if a log that ends at `last_index` and `last_term` is at least as up to date as this log. Terms are
  // compared first, then indexes (thesis §3.6.1).
  [[nodiscard]] bool is_up_to_date(Index last_index, Term last_term) const;
  // Returns the largest index <= `index` whose term is <= `term`. This is the last position at which this log can match
  // another log that has `term` at `index`. It lets a leader find the matching point with one round trip per term.
  [[nodiscard]] Index last_index_at_most(Index index, Term term) const;

  // Returns the entry at `index`, which must still be cached in memory.
  [[nodiscard]] const Entry& at(Index index) const;
  // Returns the cached entries from `first` on, limited by `count_max` and `bytes_max`. The first entry is returned
  // even if it exceeds `bytes_max`.
  [[nodiscard]] std::vector<Entry> slice(Index first, std::size_t count_max, std::size_t bytes_max) const;

  // Empties the log, so that it continues after the entry with this index and term.
  void reset(Index index, Term term);
  void append(Entry entry);         // Appends an entry, whose index must be last_index() + 1.
  void truncate_from(Index index);  // Removes the entry at `index` and all later entries.
  void set_durable(Index index);    // Raises durable_index() to `index`. A lower value has no effect.
  void release(Index upto);         // Forgets the entries up to and including `upto`, and their terms.
  // Drops the oldest entries from the cache until at most `bytes_max` bytes remain. It never drops an entry after
  // `upto`.
  void evict(Index upto, std::size_t bytes_max);

 private:
  void push_cached(Entry entry);

  std::vector<TermRun> terms_;
  // The cached entries. The buffer grows by doubling, so appending an entry usually allocates nothing.
  boost::circular_buffer<Entry> entries_;
  Index first_;
  Index last_;
  Index durable_;
  std::optional<Term> released_term_;  // The term of the entry at `first_ - 1`, if it is known.
  std::size_t cached_bytes_ = 0;
};

}  // namespace whitewater::core
