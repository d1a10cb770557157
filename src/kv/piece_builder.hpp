// PieceBuilder: makes one RecordPiece of what a backend finds, for every kind of Remains. It keeps the piece within its
// bounds, and turns a record that makes no sense into a hole. Pure; owned by one call of Remains::read.
#pragma once

#include <cstddef>
#include <string_view>

#include "kv/remains.hpp"

namespace whitewater::kv {

// The name right before `id`, which is behind RecordId{}.
[[nodiscard]] RecordId name_before(RecordId id);

class PieceBuilder {
 public:
  // The arguments of Remains::read. `meta` outlives the builder.
  PieceBuilder(const StoreMeta& meta, RecordId after, RecordId upto, std::size_t bytes_max);

  // The next record behind position(). False: the piece has ended before it.
  bool add(RecordId id, std::string_view bytes);
  // There is no further record up to here.
  void skip_to(RecordId id);
  // (position(), last] cannot be read. This ends the piece.
  void end_with_hole(RecordId last);

  // Every record up to here is in the piece.
  [[nodiscard]] RecordId position() const { return piece_.upto; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  // What is wrong with the record that has become the hole; null: there is none.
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
