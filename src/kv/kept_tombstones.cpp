#include "kv/kept_tombstones.hpp"

#include <ranges>

#include "base/assert.hpp"

namespace whitewater::kv {

void KeptTombstones::add(RecordId id, std::size_t record_bytes) {
  OfRevision& kept = revisions_[id.main];
  if (kept.runs.empty() || kept.runs.back().end != id.sub) kept.runs.push_back({id.sub, id.sub});
  ++kept.runs.back().end;
  kept.record_bytes += record_bytes;
  record_bytes_ += record_bytes;
}

std::vector<RecordId> KeptTombstones::obsolete(Revision compacted, std::size_t count_max) const {
  std::vector<RecordId> ids;
  for (const auto& [revision, kept] : revisions_) {
    if (revision >= compacted) break;
    for (const Subs& run : std::views::reverse(kept.runs)) {
      for (std::uint32_t sub = run.begin; sub < run.end; ++sub) {
        if (ids.size() == count_max) return ids;
        ids.push_back({revision, sub});
      }
    }
  }
  return ids;
}

void KeptTombstones::forget(std::span<const RecordId> ids) {
  for (const RecordId id : ids) {
    OfRevision& kept = revisions_.at(id.main);
    Subs& run = kept.runs.back();
    WW_ASSERT(run.begin == id.sub);
    if (++run.begin == run.end) kept.runs.pop_back();
    if (!kept.runs.empty()) continue;
    record_bytes_ -= kept.record_bytes;
    revisions_.erase(id.main);
  }
}

}  // namespace whitewater::kv
