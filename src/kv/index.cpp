#include "kv/index.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

// The average memory per key in the tree's nodes, which are between half full and completely full.
constexpr std::size_t tree_bytes_per_key = 14;

ObsoleteRecords obsolete_of(IndexEntry* entry, Revision compacted) {
  const std::size_t upto = entry->marks_upto(compacted);
  if (upto == 0) return {entry, 0, false};
  const RecordMark last = entry->mark(upto - 1);
  if (last.tombstone && last.main < compacted) return {entry, upto, false};
  return {entry, upto - 1, last.tombstone && upto == entry->mark_count()};
}

}  // namespace

IndexEntry* KeyIndex::look_up(std::string_view key) const {
  if (IndexEntry* known = recent_.find(key)) return known;
  IndexEntry* entry = tree_.find(key);
  if (entry != nullptr) recent_.add(entry, tree_.size().total);
  return entry;
}

void KeyIndex::push(IndexEntry& entry, RecordId id, PutOutcome outcome, std::size_t value_bytes) {
  entry_bytes_ -= entry.memory_bytes();
  entry.push(id, outcome, value_bytes);
  entry_bytes_ += entry.memory_bytes();
  record_bytes_ += entry.stored_bytes(entry.newest_mark());
}

IndexEntry* KeyIndex::insert(CountedTree::Path& path, std::string_view key) {
  IndexEntry* entry = tree_.insert(path, key);
  entry_bytes_ += entry->memory_bytes();
  return entry;
}

void KeyIndex::record(CountedTree::Path& path, IndexEntry* entry, RecordId id, PutOutcome outcome,
                      std::size_t value_bytes) {
  const bool was_alive = entry->is_alive();
  push(*entry, id, outcome, value_bytes);
  tree_.set_alive(path, entry->is_alive());
  if (was_alive == entry->is_alive() || id.main <= counts_from_) return;
  count_log_.push_back({was_alive ? -id.main : id.main, entry});
  if (count_log_.size() > count_log_max) forget_counts(count_log_.front().revision());
}

const IndexEntry& KeyIndex::put(std::string_view key, RecordId id, std::size_t value_bytes) {
  IndexEntry* known = recent_.find(key);
  // The index tree counts the existing keys under each node. Overwriting an existing key changes none of those counts,
  // so a recently used key can be updated without searching the tree.
  if (known != nullptr && known->is_alive()) {
    push(*known, id, {known->outcome().create_revision, known->outcome().version + 1}, value_bytes);
    return *known;
  }
  auto path = tree_.locate(key);
  IndexEntry* entry = CountedTree::entry_at(path, key);
  if (entry != nullptr && known == nullptr) recent_.add(entry, tree_.size().total);
  if (entry == nullptr) entry = insert(path, key);
  const PutOutcome before = entry->outcome();
  record(path, entry, id, {entry->is_alive() ? before.create_revision : id.main, before.version + 1}, value_bytes);
  return *entry;
}

bool KeyIndex::remove(std::string_view key, RecordId id) {
  auto path = tree_.locate(key);
  IndexEntry* entry = CountedTree::entry_at(path, key);
  if (entry == nullptr || !entry->is_alive()) return false;
  record(path, entry, id, PutOutcome{}, 0);
  return true;
}

const IndexEntry* KeyIndex::restore(std::string_view key, RecordId id, PutOutcome outcome, std::size_t value_bytes,
                                    Revision compacted) {
  forget_counts(compacted);
  auto path = tree_.locate(key);
  IndexEntry* entry = CountedTree::entry_at(path, key);
  if (entry == nullptr && outcome.version == 0 && id.main <= compacted) {
    kept_.add(id, record_size_bytes(true, key.size(), 0));
    return nullptr;
  }
  if (entry == nullptr) entry = insert(path, key);
  record(path, entry, id, outcome, value_bytes);
  return entry;
}

std::uint64_t KeyIndex::memory_bytes() const { return entry_bytes_ + tree_.size().total * tree_bytes_per_key; }

const IndexEntry* KeyIndex::find_alive(std::string_view key) const {
  const IndexEntry* entry = find(key);
  return entry != nullptr && entry->is_alive() ? entry : nullptr;
}

const IndexEntry* KeyIndex::first_from(std::string_view key) const {
  const auto place = tree_.lower_bound(key);
  return place.is_valid() ? place.entry() : nullptr;
}

std::optional<Revision> KeyIndex::first_change(const KeyRange& range, Revision from) const {
  constexpr std::size_t keys_max = 100;
  if (from <= kept_.newest_revision()) return from;
  std::optional<Revision> first;
  std::size_t keys = 0;
  for (auto cursor = tree_.lower_bound(range.begin()); cursor.is_valid(); cursor.next()) {
    const IndexEntry& entry = *cursor.entry();
    if (range.is_past(entry.key())) break;
    if (keys++ == keys_max) return from;
    const std::size_t earlier = entry.marks_upto(from - 1);
    if (earlier == entry.mark_count()) continue;
    const Revision changed = entry.mark(earlier).main;
    if (!first || changed < *first) first = changed;
  }
  return first;
}

std::size_t KeyIndex::count_now(const KeyRange& range) const {
  const std::size_t upper = range.is_open() ? tree_.size().alive : tree_.rank(range.end()).alive;
  return upper - tree_.rank(range.begin()).alive;
}

std::size_t KeyIndex::entries_in(const KeyRange& range) const {
  const std::size_t upper = range.is_open() ? tree_.size().total : tree_.rank(range.end()).total;
  return upper - tree_.rank(range.begin()).total;
}

std::optional<std::size_t> KeyIndex::count(const KeyRange& range, ReadPoint at, WorkBudget& budget) const {
  if (range.is_single()) {
    const IndexEntry* entry = find(range.begin());
    return entry != nullptr && entry->alive_at(at) ? 1 : 0;
  }
  if (!range.is_open() && range.end() <= range.begin()) return 0;
  if (!at.ends_revision() || at.revision() < counts_from_) return std::nullopt;
  const auto after =
      std::upper_bound(count_log_.begin(), count_log_.end(), at.revision(),
                       [](Revision revision, const CountChange& change) { return revision < change.revision(); });
  const auto changes = static_cast<std::size_t>(count_log_.end() - after);
  if (changes == 0) return count_now(range);
  if (changes > entries_in(range)) return std::nullopt;
  budget.spend(changes);
  auto result = static_cast<std::int64_t>(count_now(range));
  for (auto change = after; change != count_log_.end(); ++change) {
    if (range.contains(change->entry->key())) result -= change->is_creation() ? 1 : -1;
  }
  WW_ASSERT(result >= 0);
  return static_cast<std::size_t>(result);
}

void KeyIndex::forget_counts(Revision compacted) {
  counts_from_ = std::max(counts_from_, compacted);
  while (!count_log_.empty() && count_log_.front().revision() <= compacted) count_log_.pop_front();
}

bool KeyIndex::collect_obsolete(std::string& cursor, Revision compacted, std::size_t records_max, std::size_t keys_max,
                                std::vector<ObsoleteRecords>& out) const {
  std::size_t records = 0;
  std::size_t keys = 0;
  for (auto place = tree_.lower_bound(cursor); place.is_valid(); place.next()) {
    IndexEntry* entry = place.entry();
    if (keys == keys_max || records == records_max) {
      cursor = entry->key();
      return true;
    }
    ++keys;
    const ObsoleteRecords obsolete = obsolete_of(entry, compacted);
    if (obsolete.count == 0 && !obsolete.keeps_tombstone) continue;
    const std::size_t taken = std::min(obsolete.count, records_max - records);
    records += taken;
    out.push_back({entry, taken, obsolete.keeps_tombstone && taken == obsolete.count});
    if (taken < obsolete.count) {
      // Only some of this key's obsolete records fit into this step, so the next step resumes at the same key. The
      // oldest records are removed first, which leaves no gap in the key's history.
      cursor = entry->key();
      return true;
    }
  }
  return false;
}

void KeyIndex::drop(const ObsoleteRecords& obsolete) {
  IndexEntry* entry = obsolete.entry;
  WW_ASSERT(obsolete.count <= entry->mark_count());
  for (std::size_t i = 0; i < obsolete.count; ++i) record_bytes_ -= entry->stored_bytes(entry->mark(i));
  entry_bytes_ -= entry->memory_bytes();
  if (obsolete.keeps_tombstone) {
    const std::size_t tombstone_bytes = entry->stored_bytes(entry->newest_mark());
    kept_.add(entry->newest(), tombstone_bytes);
    record_bytes_ -= tombstone_bytes;
  }
  if (obsolete.keeps_tombstone || obsolete.count == entry->mark_count()) {
    WW_ASSERT(!entry->is_alive());
    auto path = tree_.locate(entry->key());
    recent_.forget(*entry);
    tree_.erase(path);
    return;
  }
  entry->drop_oldest(obsolete.count);
  entry_bytes_ += entry->memory_bytes();
}

void KeyIndex::check_basic() const {
  tree_.check_basic();
  std::uint64_t record_bytes = 0;
  std::uint64_t entry_bytes = 0;
  std::size_t recent_count = 0;
  for (auto cursor = begin(); cursor.is_valid(); cursor.next()) {
    const IndexEntry& entry = *cursor.entry();
    entry_bytes += entry.memory_bytes();
    recent_count += recent_.find(entry.key()) == &entry ? 1 : 0;
    WW_ASSERT(entry.newest().main > 0);
    WW_ASSERT(entry.is_alive() == (entry.outcome().create_revision != 0));
    for (std::size_t i = 1; i < entry.mark_count(); ++i) WW_ASSERT(entry.mark(i - 1).id() < entry.mark(i).id());
    for (std::size_t i = 0; i < entry.mark_count(); ++i) record_bytes += entry.stored_bytes(entry.mark(i));
  }
  WW_ASSERT(record_bytes == record_bytes_);
  WW_ASSERT(entry_bytes == entry_bytes_);
  WW_ASSERT_MSG(recent_count == recent_.count(), "every recent key is in the tree, and is held once");
  for (std::size_t i = 1; i < count_log_.size(); ++i) {
    WW_ASSERT(count_log_[i - 1].revision() <= count_log_[i].revision());
  }
}

}  // namespace whitewater::kv
