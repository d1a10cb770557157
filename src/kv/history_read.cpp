#include "kv/history_read.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {

// `first` is raised to 2 because an empty store is at revision 1, so no key has an earlier record.
HistoryRead::HistoryRead(Revision first, Revision last, HistoryLimits limits)
    : first_(std::max<Revision>(first, 2)), last_(last), limits_(limits), position_{first_ - 1, record_sub_meta} {
  WW_ASSERT(last > 0);
  WW_ASSERT(first <= last);
  WW_ASSERT(limits.changes > 0);
}

void HistoryRead::begin_piece() {
  WW_ASSERT(!is_done());
  piece_changes_ = 0;
  piece_bytes_ = 0;
  refused_ = {};
}

bool HistoryRead::add(RecordId id, std::string_view bytes) {
  if (id.main > last_) return false;
  if (id.sub >= record_sub_lease) return true;  // Skip lease and other non-key records.
  if (piece_changes_ >= limits_.changes || piece_bytes_ >= limits_.bytes) {
    refused_ = id;
    return false;
  }
  const RecordView record = decode_own_record(bytes);
  changes_.push_back(std::make_shared<Change>(Change{record.tombstone, to_key_value(id, record)}));
  position_ = id;
  ++piece_changes_;
  piece_bytes_ += size_bytes(changes_.back()->kv);
  return true;
}

void HistoryRead::end_piece() {
  if (refused_ == RecordId{}) {
    upto_ = last_;
    return;
  }
  // The size limit was reached, possibly in the middle of a revision. The result must contain only complete revisions,
  // so drop a partial last revision. If that would leave the result empty, keep the partial revision and continue
  // reading it in the next step.
  WW_ASSERT(!changes_.empty());
  const Revision newest = changes_.back()->kv.mod_revision;
  if (refused_.main > newest) {
    upto_ = newest;
    return;
  }
  if (changes_.front()->kv.mod_revision == newest) return;
  while (changes_.back()->kv.mod_revision == newest) changes_.pop_back();
  upto_ = newest - 1;
}

}  // namespace whitewater::kv
