#include "kv/compaction_walk.hpp"

#include <algorithm>

namespace whitewater::kv {
namespace {

constexpr Revision period_revisions = 1024;
// An id takes 16 bytes, so the gathered ones take about a quarter as much as the index. It has just freed their marks.
constexpr std::size_t index_bytes_per_id = 64;

}  // namespace

CompactionWalk::Step CompactionWalk::step(KeyIndex& index, Backend& backend, std::size_t records_max) {
  if (is_erasing_) return erase(backend, records_max);
  if (const auto kept = index.kept_tombstones().obsolete(compacted_, records_max); !kept.empty()) {
    if (!backend.write({{}, kept, backend.meta()}, WriteMode::may_refuse)) return Step::busy;
    index.kept_tombstones().forget(kept);
    return Step::more;
  }
  if (gathered_count_ == 0) gathered_max_ = index.memory_bytes() / index_bytes_per_id;
  gather(index, records_max);
  is_erasing_ = !has_more_keys_ || gathered_count_ >= gathered_max_;
  return is_erasing_ ? erase(backend, records_max) : Step::more;
}

void CompactionWalk::gather(KeyIndex& index, std::size_t records_max) {
  std::vector<ObsoleteRecords> obsolete;
  has_more_keys_ = index.collect_obsolete(cursor_, compacted_, records_max, records_max * keys_per_record, obsolete);
  for (const ObsoleteRecords& found : obsolete) {
    for (std::size_t i = 0; i < found.count; ++i) {
      const RecordId id = found.entry->mark(i).id();
      gathered_[id.main / period_revisions].ids.push_back(id);
    }
    gathered_count_ += found.count;
    index.drop(found);
  }
}

CompactionWalk::Step CompactionWalk::erase(Backend& backend, std::size_t records_max) {
  std::vector<RecordId> ids;
  for (auto place = gathered_.begin(); place != gathered_.end() && ids.size() < records_max; ++place) {
    const auto left = std::span(place->second.ids).subspan(place->second.erased_count);
    const auto taken = left.first(std::min(left.size(), records_max - ids.size()));
    ids.insert(ids.end(), taken.begin(), taken.end());
  }
  std::ranges::sort(ids);  // a write buffer takes neighbours faster
  const bool is_last = !has_more_keys_ && ids.size() == gathered_count_;
  StoreMeta meta = backend.meta();
  if (is_last) meta.compaction_finished = compacted_;
  if ((is_last || !ids.empty()) && !backend.write({{}, ids, meta}, WriteMode::may_refuse)) return Step::busy;
  gathered_count_ -= ids.size();
  for (std::size_t count = ids.size(); count > 0;) {
    Period& first = gathered_.begin()->second;
    const std::size_t erased = std::min(count, first.ids.size() - first.erased_count);
    first.erased_count += erased;
    count -= erased;
    if (first.erased_count == first.ids.size()) gathered_.erase(gathered_.begin());
  }
  is_erasing_ = gathered_count_ > 0;
  return is_last ? Step::finished : Step::more;
}

}  // namespace whitewater::kv
