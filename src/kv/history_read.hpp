// HistoryRead: the changes of some revisions, in the order in which they were made, for those who watch the store. Read
// in pieces that leave room for other work: pass it to Store::read_on() until it is_done(). The store may be replaced
// by another member's between two pieces, because a revision has the same records on every member.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

// A piece ends soon after these.
struct HistoryLimits {
  std::size_t changes = 1000;
  std::size_t bytes = 512UL << 10;
};

using SharedChange = std::shared_ptr<Change>;

class HistoryRead {
 public:
  // From revision `first` to revision `last`, which the store has reached.
  HistoryRead(Revision first, Revision last, HistoryLimits limits = {});
  // The rest of one revision, behind the position() of another read.
  HistoryRead(RecordId after, HistoryLimits limits) : HistoryRead(after.main, after.main, limits) { position_ = after; }

  // Some revisions are there, each of them whole. A revision with more changes than a piece takes several pieces.
  [[nodiscard]] bool is_done() const { return upto_ != 0; }
  // The changes up to and including this revision are those that take_changes() returns.
  [[nodiscard]] Revision upto() const { return upto_; }
  [[nodiscard]] std::vector<SharedChange> take_changes() { return std::move(changes_); }
  // Until it is done, the changes so far are the beginning of one revision, and this is the last of them.
  [[nodiscard]] RecordId position() const { return position_; }
  [[nodiscard]] std::size_t change_count() const { return changes_.size(); }

 private:
  friend class Store;
  // The revision that the next piece begins in.
  [[nodiscard]] Revision next_revision() const { return changes_.empty() ? first_ : changes_.back()->kv.mod_revision; }
  void begin_piece();
  // False when the piece ends before this record.
  bool add(RecordId id, std::string_view bytes);
  void end_piece();

  Revision first_;
  Revision last_;
  HistoryLimits limits_;
  RecordId position_;  // of the last record taken
  std::vector<SharedChange> changes_;
  Revision upto_ = 0;
  std::size_t piece_changes_ = 0;
  std::size_t piece_bytes_ = 0;
  RecordId refused_;  // the record before which the piece has ended; none: it was the last one
};

}  // namespace whitewater::kv
