#include "kv/quota_table.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"
#include "kv/digest.hpp"
#include "kv/quota_record.hpp"

namespace whitewater::kv {
namespace {

std::string_view prefix_of(const QuotaTable::Entry& entry) { return entry.quota.prefix; }

KeyUsage count_all(const KeyIndex& index, const std::string& prefix) {
  UsageCount count(prefix);
  WorkBudget budget(std::numeric_limits<std::size_t>::max());
  const bool is_done = count.count_some(index, budget);
  WW_ASSERT(is_done);
  return count.used();
}

// Returns a digest of a quota's usage. It is linear, so that QuotaTable can update its digest by adding the digest of a
// change. The factors are odd, so that the multiplication modulo 2^64 maps different counts to different results.
std::uint64_t use_digest(KeyUsage used) {
  return static_cast<std::uint64_t>(used.keys) * 0xd6e8feb86659fd93ULL +
         static_cast<std::uint64_t>(used.bytes) * 0xa0761d6478bd642fULL;
}

}  // namespace

KeyUsage usage_of(const IndexEntry* entry) {
  if (entry == nullptr || !entry->is_alive()) return {};
  return KeyUsage::of_pair(entry->key().size(), entry->value_bytes());
}

bool UsageCount::count_some(const KeyIndex& index, WorkBudget& budget) {
  for (auto place = index.lower_bound(cursor_); place.is_valid(); place.next()) {
    const IndexEntry* entry = place.entry();
    if (!entry->key().starts_with(prefix_)) break;
    if (budget.is_spent()) {
      cursor_ = entry->key();
      return false;
    }
    used_ += usage_of(entry);
    budget.spend(1);
  }
  return true;
}

const QuotaTable::Entry* QuotaTable::find(std::string_view prefix) const {
  const auto found = std::ranges::lower_bound(entries_, prefix, {}, prefix_of);
  return found != entries_.end() && found->quota.prefix == prefix ? &*found : nullptr;
}

// Returns the quota with the longest prefix that matches `key`, or null. The last quota that sorts at or before `key`
// is either that match or is nested inside it. So the search starts there and moves outwards through the enclosing
// quotas.
QuotaTable::Entry* QuotaTable::innermost(std::string_view key) {
  const auto after = std::ranges::upper_bound(entries_, key, {}, prefix_of);
  Entry* entry = after == entries_.begin() ? nullptr : &*std::prev(after);
  while (entry != nullptr && !key.starts_with(entry->quota.prefix)) entry = entry->outer;
  return entry;
}

void QuotaTable::set(const Quota& quota, KeyUsage used, RecordId record) {
  auto place = std::ranges::lower_bound(entries_, std::string_view(quota.prefix), {}, prefix_of);
  if (place == entries_.end() || place->quota.prefix != quota.prefix) place = entries_.emplace(place);
  WW_ASSERT(entries_.size() <= Quota::count_max);
  place->quota = quota;
  place->used = used;
  place->record = record;
  on_entries_changed();
}

void QuotaTable::remove(std::string_view prefix) {
  const auto removed = std::erase_if(entries_, [&](const Entry& entry) { return entry.quota.prefix == prefix; });
  WW_ASSERT(removed == 1);
  on_entries_changed();
}

void QuotaTable::add_use(Entry* innermost, KeyUsage change) {
  for (Entry* entry = innermost; entry != nullptr; entry = entry->outer) {
    entry->used += change;
    WW_ASSERT(entry->used.keys >= 0);
    WW_ASSERT(entry->used.bytes >= entry->used.keys);
    digest_ += use_digest(change);
  }
}

void QuotaTable::on_entries_changed() {
  digest_ = 0;
  Entry* previous = nullptr;
  for (Entry& entry : entries_) {
    while (previous != nullptr && !entry.quota.prefix.starts_with(previous->quota.prefix)) previous = previous->outer;
    entry.outer = previous;
    previous = &entry;
    digest_ += digest_of(entry.record, content_of(encode_quota(entry.quota))) + use_digest(entry.used);
  }
}

const char* QuotaTable::restore(const Quota& quota, RecordId id) {
  if (find(quota.prefix) != nullptr) return "a quota twice";
  if (entries_.size() == Quota::count_max) return "too many quotas";
  set(quota, {}, id);
  return nullptr;
}

void QuotaTable::count_restored(const KeyIndex& index) {
  for (Entry& entry : entries_) entry.used = count_all(index, entry.quota.prefix);
  on_entries_changed();
}

void QuotaTable::check_basic(const KeyIndex& index) const {
  for (const Entry& entry : entries_) WW_ASSERT(entry.used == count_all(index, entry.quota.prefix));
}

}  // namespace whitewater::kv
