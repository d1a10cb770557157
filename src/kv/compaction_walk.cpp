#include "kv/compaction_walk.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

constexpr std::size_t index_bytes_per_gathered_byte = 4;
constexpr std::size_t map_node_bytes = 48;

}  // namespace

bool CompactionWalk::write_step(Backend& backend, std::span<const RecordId> erases, const StoreMeta& meta) const {
  std::vector<RecordId> present;
  if (may_be_erased_) {
    backend.read_present(erases, [&](std::size_t position, std::string_view) { present.push_back(erases[position]); });
    erases = present;
  }
  return backend.write({.puts = {}, .erases = erases, .meta = meta, .is_compaction = true}, WriteMode::may_refuse);
}

void CompactionWalk::Period::list_firsts(Revision number) {
  if (!ids.empty()) return;
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    if (firsts[i]) ids.push_back({number * period_revisions + static_cast<Revision>(i), 0});
  }
}

void CompactionWalk::add(RecordId id) {
  const auto [place, is_new] = gathered_.try_emplace(id.main / period_revisions);
  Period& period = place->second;
  if (is_new) gathered_bytes_ += sizeof(Period) + map_node_bytes;
  ++gathered_count_;
  if (id.sub == 0 && period.ids.empty()) {
    period.firsts.set(static_cast<std::size_t>(id.main % period_revisions));
    return;
  }
  const std::size_t capacity_before = period.ids.capacity();
  period.list_firsts(place->first);
  period.ids.push_back(id);
  gathered_bytes_ += (period.ids.capacity() - capacity_before) * sizeof(RecordId);
}

CompactionWalk::Step CompactionWalk::step(KeyIndex& index, Backend& backend, std::size_t records_max) {
  if (is_erasing_) return erase(backend, records_max);
  if (const auto kept = index.kept_tombstones().obsolete(compacted_, records_max); !kept.empty()) {
    if (!write_step(backend, kept, backend.meta())) return Step::busy;
    index.kept_tombstones().forget(kept);
    return Step::more;
  }
  if (gathered_count_ == 0) {
    gathered_bytes_ = 0;
    gathered_bytes_max_ = index.memory_bytes() / index_bytes_per_gathered_byte;
  }
  gather(index, records_max);
  is_erasing_ = !has_more_keys_ || gathered_bytes_ >= gathered_bytes_max_;
  return is_erasing_ ? erase(backend, records_max) : Step::more;
}

void CompactionWalk::gather(KeyIndex& index, std::size_t records_max) {
  std::vector<ObsoleteRecords> obsolete;
  has_more_keys_ = index.collect_obsolete(cursor_, compacted_, records_max, records_max * keys_per_record, obsolete);
  for (const ObsoleteRecords& found : obsolete) {
    for (std::size_t i = 0; i < found.count; ++i) add(found.entry->mark(i).id());
    index.drop(found);
  }
}

CompactionWalk::Step CompactionWalk::erase(Backend& backend, std::size_t records_max) {
  std::vector<RecordId> ids;
  for (auto place = gathered_.begin(); place != gathered_.end() && ids.size() < records_max; ++place) {
    place->second.list_firsts(place->first);
    const auto left = std::span(place->second.ids).subspan(place->second.erased_count);
    const auto taken = left.first(std::min(left.size(), records_max - ids.size()));
    ids.insert(ids.end(), taken.begin(), taken.end());
  }
  WW_ASSERT_MSG(ids.size() == std::min(records_max, gathered_count_), "no gathered record is lost");
  std::ranges::sort(ids);  // RocksDB's write buffer inserts adjacent ids faster.
  const bool is_last = !has_more_keys_ && ids.size() == gathered_count_;
  StoreMeta meta = backend.meta();
  if (is_last) meta.compaction_finished = compacted_;
  if ((is_last || !ids.empty()) && !write_step(backend, ids, meta)) return Step::busy;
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
