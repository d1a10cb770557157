#include "kv/prefix_survey.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

constexpr double dominant_share = 0.9;
// The approximate limit on the versions of one key that are examined to measure the size of its history. If a key has
// more, the size is extrapolated from a sample, so that one key cannot stall the event loop.
constexpr std::size_t measured_marks_max = 1024;

// Returns the key count and byte size of one revision of a key, or zeroes for a tombstone. The value's size is
// approximate, because the index stores exact sizes only for a key's newest revision.
KeyUsage rounded_usage(const IndexEntry& entry, const RecordMark& mark) {
  return mark.tombstone ? KeyUsage() : KeyUsage::of_pair(entry.key().size(), ValueSize::decode(mark.value_size));
}

}  // namespace

PrefixSurvey::PrefixSurvey(SurveyOrder order)
    : order_(std::move(order)), cursor_(order_.prefix), path_(order_.prefix), folders_{{path_.size(), {}, {}}} {
  WW_ASSERT(order_.rows_max > 0);
  std::erase_if(order_.loads, [&](const KeyLoad& load) { return !load.key.starts_with(order_.prefix); });
  std::ranges::sort(order_.loads, {}, &KeyLoad::key);
}

bool PrefixSurvey::walk_some(const KeyIndex& index, WorkBudget& budget) {
  for (auto place = index.lower_bound(cursor_); place.is_valid(); place.next()) {
    const IndexEntry& entry = *place.entry();
    if (!entry.key().starts_with(order_.prefix)) break;
    if (budget.is_spent()) {
      cursor_ = entry.key();
      return false;
    }
    while (next_load_ < order_.loads.size() && order_.loads[next_load_].key <= entry.key()) add_next_load();
    add(entry.key(), tally_of(entry, budget));
  }
  while (next_load_ < order_.loads.size()) add_next_load();
  return true;
}

void PrefixSurvey::add_next_load() {
  const KeyLoad& load = order_.loads[next_load_++];
  PrefixTally tally;
  tally.per_minute = load.per_minute;
  add(load.key, tally);
}

PrefixTally PrefixSurvey::tally_of(const IndexEntry& entry, WorkBudget& budget) const {
  PrefixTally tally;
  if (entry.is_alive()) tally.alive = KeyUsage::of_pair(entry.key().size(), entry.value_bytes());
  const std::size_t marks = entry.mark_count();
  const std::size_t stride = 1 + marks / measured_marks_max;
  for (std::size_t i = 0; i < marks; i += stride) {
    tally.stored_bytes += entry.stored_bytes(entry.mark(i)) * std::min(stride, marks - i);
  }
  budget.spend(WorkBudget::head_units + marks / stride);
  if (order_.window == base::Duration(0) || entry.newest().main <= order_.since) return tally;
  const std::size_t earlier = entry.marks_upto(order_.since);
  tally.writes = marks - earlier;
  tally.growth = rounded_usage(entry, entry.newest_mark());
  if (earlier > 0) tally.growth -= rounded_usage(entry, entry.mark(earlier - 1));
  return tally;
}

// Returns the numbers by which a key prefix is ranked: its stored bytes, its growth in bytes during `order_.window`,
// and its request load. The growth includes each new key's record header. Otherwise keys with empty values would hardly
// count.
PrefixSurvey::Scores PrefixSurvey::scores_of(const PrefixTally& tally) const {
  constexpr auto head_bytes = static_cast<std::int64_t>(record_size_bytes(false, 0, 0));
  const double minutes = std::chrono::duration<double, std::ratio<60>>(order_.window).count();
  const double writes_per_minute = minutes > 0 ? static_cast<double>(tally.writes) / minutes : 0;
  // Estimate a prefix's write load as its write requests per minute or its new records per minute, whichever is higher.
  // Requests alone would be too low, because one request may write many records, and an expiring lease writes records
  // without any request.
  CallLoad load = tally.per_minute;
  load.tried_writes = std::max(load.tried_writes, static_cast<std::uint64_t>(std::ceil(writes_per_minute)));
  return {static_cast<double>(tally.stored_bytes),
          static_cast<double>(tally.growth.bytes + tally.growth.keys * head_bytes), load.cost()};
}

void PrefixSurvey::add(std::string_view key, const PrefixTally& tally) {
  while (!key.starts_with(path_)) close_folder();
  WW_ASSERT(!folders_.empty());
  const std::size_t end = std::min(key.size(), prefix_bytes_max);
  for (std::size_t at = path_.size(); at < end; ++at) {
    if (key[at] != '/' && key[at] != ':') continue;
    path_.append(key.substr(path_.size(), at + 1 - path_.size()));
    folders_.push_back({path_.size(), {}, {}});
  }
  folders_.back().tally += tally;
}

void PrefixSurvey::close_folder() {
  const Folder folder = folders_.back();
  folders_.pop_back();
  const Scores scores = scores_of(folder.tally);
  for (std::size_t i = 0; i < scores.size(); ++i) {
    if (!folders_.empty()) folders_.back().best_child[i] = std::max(folders_.back().best_child[i], scores[i]);
    std::vector<PrefixRow>& ranking = rankings_[i];
    if (scores[i] <= 0 || folder.best_child[i] >= dominant_share * scores[i]) continue;
    if (ranking.size() == order_.rows_max && scores[i] <= ranking.back().score) continue;
    const auto place = std::ranges::upper_bound(ranking, scores[i], std::greater(), &PrefixRow::score);
    ranking.insert(place, {path_, folder.tally, scores[i]});
    if (ranking.size() > order_.rows_max) ranking.pop_back();
  }
  if (folders_.empty()) return;
  folders_.back().tally += folder.tally;
  path_.resize(folders_.back().prefix_bytes);
}

PrefixRankings PrefixSurvey::take_rankings() {
  while (folders_.size() > 1) close_folder();
  const PrefixTally total = folders_.at(0).tally;
  close_folder();
  return {total, std::move(rankings_[0]), std::move(rankings_[1]), std::move(rankings_[2])};
}

}  // namespace whitewater::kv
