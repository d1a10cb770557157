#include "kv/read_view.hpp"

namespace whitewater::kv {
namespace {

int three_way(std::int64_t a, std::int64_t b) { return a < b ? -1 : a > b ? 1 : 0; }

bool is_satisfied(CompareResult wanted, int order) {
  switch (wanted) {
    case CompareResult::equal:
      return order == 0;
    case CompareResult::greater:
      return order > 0;
    case CompareResult::less:
      return order < 0;
    case CompareResult::not_equal:
      return order != 0;
  }
  return true;  // As in etcd, a compare with an unknown CompareResult succeeds.
}

}  // namespace

KeyValue ReadView::read(RecordId id, WorkBudget& budget) const {
  KeyValue pair = records_.read_key_value(id);
  budget.on_record_read(size_bytes(pair));
  return pair;
}

PairHead ReadView::head_of(const IndexEntry& entry, RecordId id, WorkBudget& budget) const {
  if (id == entry.newest()) {
    const PutOutcome put = entry.outcome();
    budget.spend(WorkBudget::head_units);
    return {entry.key(), put.create_revision, id.main, put.version, entry.value_bytes(), leases_.lease_of(entry)};
  }
  const KeyValue pair = read(id, budget);
  return {entry.key(), pair.create_revision, id.main, pair.version, pair.value.size(), pair.lease};
}

int ReadView::order_of(const Compare& compare, const IndexEntry& entry, RecordId id, WorkBudget& budget) const {
  switch (compare.target) {
    case CompareTarget::version:
      return three_way(outcome_of(entry, id, budget).version, compare.number);
    case CompareTarget::create:
      return three_way(outcome_of(entry, id, budget).create_revision, compare.number);
    case CompareTarget::mod:
      return three_way(id.main, compare.number);
    case CompareTarget::value:
      return read(id, budget).value.compare(compare.value);
    case CompareTarget::lease:
      return three_way(head_of(entry, id, budget).lease, compare.number);
  }
  return 0;  // As in etcd, an unknown CompareTarget compares as equal.
}

std::optional<bool> ReadView::holds(const Compare& compare, CompareProgress& progress, WorkBudget& budget) const {
  bool has_held = true;
  const bool is_scanned =
      index_.scan(progress.cursor, {compare.key, compare.range_end}, budget, [&](const IndexEntry& entry) {
        if (const auto mark = entry.alive_at(point_)) {
          progress.has_keys = true;
          has_held = is_satisfied(compare.result, order_of(compare, entry, mark->id(), budget));
        }
        return has_held;
      });
  if (!has_held) return false;
  if (!is_scanned) return std::nullopt;
  if (progress.has_keys) return true;
  // No key exists in the range. A missing key has 0 for its version, revisions and lease, and every comparison with its
  // value fails.
  if (compare.target == CompareTarget::value) return false;
  const bool is_declared = compare.target >= CompareTarget::version && compare.target <= CompareTarget::lease;
  return is_satisfied(compare.result, is_declared ? three_way(0, compare.number) : 0);
}

}  // namespace whitewater::kv
