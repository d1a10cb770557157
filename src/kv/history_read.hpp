// HistoryRead reads the changes of a range of revisions for watchers, in the order in which they were made. It works in
// bounded pieces, so that other work can run in between. Pass it to Store::read_on() until is_done() returns true. The
// store may be replaced by another member's copy between two pieces, because a revision has the same records on every
// member.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

// Soft limits on one piece of a HistoryRead. A piece ends soon after it reaches either limit.
struct HistoryLimits {
  std::size_t changes = 1000;
  std::size_t bytes = 512UL << 10;
};

using SharedChange = std::shared_ptr<Change>;

class HistoryRead {
 public:
  // Reads the revisions from `first` to `last` inclusive. The store must already have reached `last`.
  HistoryRead(Revision first, Revision last, HistoryLimits limits = {});
  // Reads the rest of one revision. `after` is the position() at which an earlier read stopped within that revision.
  HistoryRead(RecordId after, HistoryLimits limits) : HistoryRead(after.main, after.main, limits) { position_ = after; }

  // Returns true once the changes read so far end at a revision boundary, which may be before the last requested
  // revision. A revision that exceeds the HistoryLimits takes several calls of Store::read_on().
  [[nodiscard]] bool is_done() const { return upto_ != 0; }
  // Returns the last revision that the read covers. take_changes() returns the changes up to and including this
  // revision.
  [[nodiscard]] Revision upto() const { return upto_; }
  [[nodiscard]] std::vector<SharedChange> take_changes() { return std::move(changes_); }
  // Returns the id of the last change read so far. While is_done() is false, this id lies within a revision that was
  // too large to read in one step.
  [[nodiscard]] RecordId position() const { return position_; }
  [[nodiscard]] std::size_t change_count() const { return changes_.size(); }

 private:
  friend class Store;
  // Returns the revision in which the next call of Store::read_on() starts reading.
  [[nodiscard]] Revision next_revision() const { return changes_.empty() ? first_ : changes_.back()->kv.mod_revision; }
  void begin_piece();
  // Adds a stored record to the changes read so far. Returns false without adding it if it is past the requested
  // revisions, or if this step of the read has reached its size limit.
  bool add(RecordId id, std::string_view bytes);
  void end_piece();

  Revision first_;
  Revision last_;
  HistoryLimits limits_;
  RecordId position_;  // The id of the last record that was added.
  std::vector<SharedChange> changes_;
  Revision upto_ = 0;
  std::size_t piece_changes_ = 0;
  std::size_t piece_bytes_ = 0;
  // The id of the record at which the current step of the read stopped because of its size limit. It is zero if the
  // step read all requested revisions.
  RecordId refused_;
};

}  // namespace whitewater::kv
