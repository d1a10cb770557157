#include "kv/compaction_walk.hpp"

namespace whitewater::kv {

CompactionWalk::Step CompactionWalk::step(KeyIndex& index, Backend& backend, std::size_t records_max) {
  if (const auto kept = index.kept_tombstones().obsolete(compacted_, records_max); !kept.empty()) {
    if (!backend.write({{}, kept, backend.meta()}, WriteMode::may_refuse)) return Step::busy;
    index.kept_tombstones().forget(kept);
    return Step::more;
  }
  std::string next = cursor_;
  std::vector<ObsoleteRecords> obsolete;
  const bool has_more = index.collect_obsolete(next, compacted_, records_max, records_max * keys_per_record, obsolete);
  std::vector<RecordId> ids;
  for (const auto& found : obsolete) {
    for (std::size_t i = 0; i < found.count; ++i) ids.push_back(found.entry->mark(i).id());
  }
  if (!ids.empty() || !has_more) {
    StoreMeta meta = backend.meta();
    if (!has_more) meta.compaction_finished = compacted_;
    if (!backend.write({{}, ids, meta}, WriteMode::may_refuse)) return Step::busy;
  }
  // The backend has erased these records, so the index forgets them now. While the backend is busy both keep them, and
  // the next step finds them again.
  for (const auto& found : obsolete) index.drop(found);
  cursor_ = std::move(next);
  return has_more ? Step::more : Step::finished;
}

}  // namespace whitewater::kv
