// PieceBuilder assembles one RecordPiece (a batch of consecutive records) from a possibly damaged backend. It keeps the
// piece within its id range and size limit. An invalid record is reported as a hole, which is a range of unreadable
// ids. Every implementation of Remains::read creates one builder per call. The builder does no I/O.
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

  // Adds a record, whose id must be after position(), to the RecordPiece that is being built. Returns false if the
  // RecordPiece takes no more records. This record may or may not have been included in that case.
  bool add(RecordId id, std::string_view bytes);
  // Declares that the store has no records between the last one added and `id`, inclusive. position() then advances to
  // `id`.
  void skip_to(RecordId id);
  // Reports that the records with ids in (position(), last] cannot be read. No record can be added afterwards.
  void end_with_hole(RecordId last);

  // Returns the record id up to which every record of the requested range has been added.
  [[nodiscard]] RecordId position() const { return piece_.upto; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  // Returns what was wrong with the record that add() rejected as invalid, or null if add() has rejected none.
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
