#include "kv/ranking.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {

bool Ranking::Order::operator()(const Candidate& a, const Candidate& b) const {
  if (a.number != b.number) return (a.number < b.number) != is_descending;
  if (const int order = a.value.compare(b.value); order != 0) return (order < 0) != is_descending;
  return a.key_position < b.key_position;
}

void Ranking::offer(Candidate&& candidate, WorkBudget& budget) {
  if (std::cmp_equal(heap_count_, count_max_)) {
    if (!comes_first_(candidate, kept_.front())) return;
    pair_bytes_ -= kept_.front().pair_bytes;
    std::pop_heap(kept_.begin(), kept_.end(), comes_first_);
  } else {
    kept_.emplace_back();
    ++heap_count_;
  }
  pair_bytes_ += candidate.pair_bytes;
  kept_.back() = std::move(candidate);
  std::push_heap(kept_.begin(), kept_.end(), comes_first_);
  budget.spend(WorkBudget::sort_units);
}

bool Ranking::sort_some(WorkBudget& budget) {
  for (; heap_count_ > 1 && !budget.is_spent(); --heap_count_) {
    budget.spend(WorkBudget::sort_units + kept_.front().value.size() / WorkBudget::bytes_per_unit);
    std::pop_heap(kept_.begin(), kept_.begin() + heap_count_, comes_first_);
  }
  return heap_count_ <= 1;
}

Ranking::Candidate Ranking::take_first() {
  WW_ASSERT(heap_count_ <= 1);
  WW_ASSERT(!kept_.empty());
  Candidate first = std::move(kept_.front());
  kept_.pop_front();
  pair_bytes_ -= first.pair_bytes;
  return first;
}

}  // namespace whitewater::kv
