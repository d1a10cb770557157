// Ranking selects the first pairs of a range in a sort order other than ascending key order. It sorts record ids, so
// only the pairs that end up in the response have to be read. It uses a heap, so every step is short. Ties are broken
// by key order. A RangeRead owns it.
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
    // The key's sort field in a sorted range request: its version, creation revision, modification revision or position
    // in key order. It is unused if the request sorts by the keys' values.
    std::int64_t number = 0;
    std::string value;  // The pair's value. It is set only when sorting by value.
    std::int64_t key_position = 0;
    RecordId record;
    std::uint32_t record_bytes = 0;
    std::uint32_t pair_bytes = 0;  // The estimated memory that this key-value pair will take in the range response.
  };

  Ranking(bool is_descending, std::size_t count_max) : comes_first_{is_descending}, count_max_(count_max) {}

  // Returns true if a key whose sort field has the value `number` cannot be among the first `count_max` results. This
  // is cheaper than building a Candidate and calling offer().
  [[nodiscard]] bool rules_out(std::int64_t number) const {
    if (std::cmp_less(heap_count_, count_max_)) return false;
    return comes_first_.is_descending ? number < kept_.front().number : number > kept_.front().number;
  }
  // Adds a key to the sorted range's results. Only the first `count_max` keys in sort order are retained, so the call
  // may discard this key or an earlier one.
  void offer(Candidate&& candidate, WorkBudget& budget);
  // Continues sorting the keys that offer() has retained, and returns true when all are sorted. Call it only after the
  // last offer().
  [[nodiscard]] bool sort_some(WorkBudget& budget);
  // Removes and returns the next result of the range request in sort order. sort_some() must have returned true.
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
  // The keys that are selected for the range response so far. The first `heap_count_` elements form a heap whose top is
  // the key that sorts last. The remaining elements are already sorted.
  std::deque<Candidate> kept_;
  std::ptrdiff_t heap_count_ = 0;
  std::size_t pair_bytes_ = 0;
};

}  // namespace whitewater::kv
