#include "kv/piece_builder.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {

RecordId name_before(RecordId id) {
  WW_ASSERT(id > RecordId{});
  return id.sub == 0 ? RecordId{id.main - 1, record_sub_meta} : RecordId{id.main, id.sub - 1};
}

PieceBuilder::PieceBuilder(const StoreMeta& meta, RecordId after, RecordId upto, std::size_t bytes_max)
    : meta_(meta), after_(after), upto_(upto), bytes_max_(bytes_max) {
  WW_ASSERT(after < upto);
  piece_.upto = after;
}

bool PieceBuilder::add(RecordId id, std::string_view bytes) {
  WW_ASSERT(!has_ended_);
  WW_ASSERT(id > position());
  skip_to(name_before(id));
  if (has_ended_) return false;
  has_ended_ = !piece_.records.empty() && piece_.records.size() + record_header_bytes + bytes.size() > bytes_max_;
  if (has_ended_) return false;
  problem_ = check_record(meta_, position(), id, bytes).problem;
  if (problem_ != nullptr) {
    end_with_hole(id);
    return false;
  }
  append_record(piece_.records, id, bytes);
  skip_to(id);
  return !has_ended_;
}

void PieceBuilder::skip_to(RecordId id) {
  WW_ASSERT(!has_ended_);
  WW_ASSERT(id >= position());
  piece_.upto = std::min(id, upto_);
  has_ended_ = piece_.upto == upto_;
}

void PieceBuilder::end_with_hole(RecordId last) {
  WW_ASSERT(!has_ended_);
  WW_ASSERT(last > position());
  piece_.hole_upto = std::min(last, upto_);
  has_ended_ = true;
}

RecordPiece PieceBuilder::take() {
  WW_ASSERT_MSG(piece_.upto > after_ || piece_.hole_upto > after_, "a read gets further, or names a hole");
  return std::move(piece_);
}

}  // namespace whitewater::kv
