// PieceBuilder assembles one RecordPiece (a batch of consecutive records) from what a possibly damaged backend can
// read. Every implementation of Remains uses it. It keeps the piece within its id range and size limit, and reports an
// invalid record as a hole, which is a range of unreadable ids. It does no I/O, and lives for one call of
// Remains::read.
#pragma once

#include <cstddef>
#include <string_view>

#include "kv/remains.hpp"

namespace whitewater::kv {

// Returns the id immediately before `id`, which must be greater than RecordId{}.
[[nodiscard]] RecordId name_before(RecordId id);

class PieceBuilder {
 public:
  // `after`, `upto` and `bytes_max` are the arguments of Remains::read. `meta` must outlive the builder.
  PieceBuilder(const StoreMeta& meta, RecordId after, RecordId upto, std::size_t bytes_max);

  // Adds the next record, whose id must be after position(). Returns false if the piece has ended, either before this
  // record or with it.
  bool add(RecordId id, std::string_view bytes);
  // Advances position() to `id`. The caller asserts that there are no further records up to and including `id`.
  void skip_to(RecordId id);
  // Marks the ids in (position(), last] as unreadable, and ends the piece.
  void end_with_hole(RecordId last);

  // Returns the id up to which the piece contains every record.
  [[nodiscard]] RecordId position() const { return piece_.upto; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  // Returns the reason why add() rejected a record as invalid and ended the piece with a hole. Returns null if it
  // rejected none.
  [[nodiscard]] const char* problem() const { return problem_; }
  [[nodiscard]] RecordPiece take();

 private:
  const StoreMeta& meta_;
  RecordId after_;
  RecordId upto_;
  std::size_t bytes_max_;
  RecordPiece piece_;
  bool has_ended_ = false;
  const char* problem_ = nullptr;
};

}  // namespace whitewater::kv
