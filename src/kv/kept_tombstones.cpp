#include "kv/kept_tombstones.hpp"

#include <ranges>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {

void KeptTombstones::add(RecordId first, std::uint64_t record_bytes, std::uint32_t count) {
  OfRevision& kept = revisions_[first.main];
  if (kept.runs.empty() || kept.runs.back().end != first.sub) kept.runs.push_back({first.sub, first.sub});
  kept.runs.back().end += count;
  kept.record_bytes += record_bytes;
  record_bytes_ += record_bytes;
}

void KeptTombstones::for_each(const std::function<void(RecordId, std::uint32_t, std::uint64_t)>& visit) const {
  for (const auto& [revision, kept] : revisions_) {
    std::uint64_t record_bytes = kept.record_bytes;
    for (const Subs& run : kept.runs) visit({revision, run.begin}, run.end - run.begin, std::exchange(record_bytes, 0));
  }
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

void KeptTombstones::forget_below(Revision compacted) {
  const auto first_kept = revisions_.lower_bound(compacted);
  for (auto it = revisions_.begin(); it != first_kept; ++it) record_bytes_ -= it->second.record_bytes;
  revisions_.erase(revisions_.begin(), first_kept);
}

}  // namespace whitewater::kv
