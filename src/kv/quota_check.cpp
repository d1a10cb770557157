#include "kv/quota_check.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::kv {

std::optional<OverQuota::Measure> QuotaCheck::Growth::excess() const {
  const auto exceeds = [](std::int64_t used, std::int64_t more, std::uint64_t limit) {
    return more > 0 && static_cast<std::uint64_t>(used + more) > limit;
  };
  if (exceeds(entry->used.keys, by.keys, entry->quota.keys_max)) return OverQuota::Measure::keys;
  if (exceeds(entry->used.bytes, by.bytes, entry->quota.bytes_max)) return OverQuota::Measure::bytes;
  return std::nullopt;
}

void QuotaCheck::add(const PutRequest& put) {
  QuotaTable::Entry* innermost = quotas_.innermost(put.key);
  if (innermost == nullptr) return;
  // A put is charged only for the change in the key's size. Nested transactions can put a key twice, so `put_keys_`
  // tracks the size left by the previous put.
  KeyUsage& taken = put_keys_.try_emplace(put.key, usage_of(index_.find(put.key))).first->second;
  if (put.ignore_value) return;
  const KeyUsage before = std::exchange(taken, KeyUsage::of_pair(put.key.size(), put.value.size()));
  for (QuotaTable::Entry* entry = innermost; entry != nullptr; entry = entry->outer) {
    if (entry->quota.is_warn_only) continue;
    auto growth = std::ranges::find(growths_, entry, &Growth::entry);
    if (growth == growths_.end()) growth = growths_.insert(growth, {entry, {}});
    growth->by += taken;
    growth->by -= before;
  }
}

void QuotaCheck::add(const DeleteRangeRequest& erase) {
  KeySpan span = span_of(erase.key, erase.range_end);
  const auto place = std::ranges::upper_bound(deletes_, span.begin, {}, &KeySpan::begin);
  deletes_.insert(place, std::move(span));
}

bool QuotaCheck::check_some(WorkBudget& budget) {
  for (; next_ < growths_.size() && !refusal_; ++next_, cursor_.clear()) {
    Growth& growth = growths_[next_];
    if (!subtract_deletes(growth, budget)) return false;
    const auto measure = growth.excess();
    if (!measure) continue;
    const Quota& quota = growth.entry->quota;
    refusal_ = {quota.prefix, *measure, measure == OverQuota::Measure::keys ? quota.keys_max : quota.bytes_max};
    ++growth.entry->refusals;
  }
  return true;
}

// Subtracts the transaction's deleted keys from `growth`, the amount that the transaction adds to one quota. It stops
// as soon as the quota is no longer exceeded. Returns false if `budget` ran out first. Keys are visited in one
// ascending pass, so a key in two deleted ranges counts once.
bool QuotaCheck::subtract_deletes(Growth& growth, WorkBudget& budget) {
  const std::string& prefix = growth.entry->quota.prefix;
  for (const KeySpan& span : deletes_) {
    if (!growth.excess()) break;
    cursor_ = std::max(cursor_, std::max(span.begin, prefix));
    for (auto place = index_.lower_bound(cursor_);; place.next()) {
      if (!place.is_valid() || !place.entry()->key().starts_with(prefix) || !growth.excess()) return true;
      cursor_ = place.entry()->key();
      if (!span.end.empty() && cursor_ >= span.end) break;
      if (budget.is_spent()) return false;
      if (!put_keys_.contains(cursor_)) growth.by -= usage_of(place.entry());
      budget.spend(1);
    }
  }
  return true;
}

}  // namespace whitewater::kv
