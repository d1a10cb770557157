// Ranking: the first pairs of a range in another order than that of the keys. It sorts the names of records, so only
// the pairs of the answer are read. It is a heap, so every step is short. Ties come in key order. Owned by a RangeRead.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "kv/record.hpp"
#include "kv/work_budget.hpp"

namespace whitewater::kv {

class Ranking {
 public:
  struct Candidate {
    std::int64_t number = 0;  // the sort target, unless that is the value
    std::string value;        // only if it is the sort target
    std::int64_t key_position = 0;
    RecordId record;
    std::uint32_t record_bytes = 0;
    std::uint32_t pair_bytes = 0;  // in memory
  };

  Ranking(bool is_descending, std::size_t count_max) : comes_first_{is_descending}, count_max_(count_max) {}

  // A candidate with this number would not be kept. Cheaper than making one.
  [[nodiscard]] bool rules_out(std::int64_t number) const {
    if (std::cmp_less(heap_count_, count_max_)) return false;
    return comes_first_.is_descending ? number < kept_.front().number : number > kept_.front().number;
  }
  // Keeps the candidate if it is among the first `count_max` so far.
  void offer(Candidate&& candidate, WorkBudget& budget);
  // After the last offer. True when all are sorted.
  [[nodiscard]] bool sort_some(WorkBudget& budget);
  // Once sorted.
  [[nodiscard]] Candidate take_first();

  [[nodiscard]] std::size_t count() const { return kept_.size(); }
  [[nodiscard]] std::size_t pair_bytes() const { return pair_bytes_; }

 private:
  struct Order {
    bool is_descending = false;
    bool operator()(const Candidate& a, const Candidate& b) const;
  };

  Order comes_first_;
  std::size_t count_max_;
  std::deque<Candidate> kept_;  // a heap with the last candidate on top, then those that are sorted
  std::ptrdiff_t heap_count_ = 0;
  std::size_t pair_bytes_ = 0;
};

}  // namespace whitewater::kv
