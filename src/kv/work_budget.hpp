// WorkBudget limits how much work the store does in one slice, before it yields to the event loop. It counts work and
// not time, so that the same simulator seed always gives the same slices. One unit is about the cost of visiting one
// key in the index. A budget lives for one slice and does no I/O.
#pragma once

#include <algorithm>
#include <cstddef>

namespace whitewater::kv {

// The maximum number of keys whose index entries are prefetched into the CPU cache in one batch.
inline constexpr std::size_t prefetched_max = 32;

class WorkBudget {
 public:
  static constexpr std::size_t head_units = 4;
  static constexpr std::size_t sort_units = 8;
  static constexpr std::size_t write_units = 32;
  static constexpr std::size_t read_units = 64;
  static constexpr std::size_t bytes_per_unit = 64;
  // The default budget, which corresponds to a few milliseconds of work.
  static constexpr std::size_t slice_units = 2048 * write_units;

  explicit WorkBudget(std::size_t units = slice_units) : units_left_(units) {}

  // Returns whether the budget is used up. Work is charged after it is done, so even the smallest budget allows
  // progress.
  [[nodiscard]] bool is_spent() const { return units_left_ == 0; }
  void spend(std::size_t units) { units_left_ -= std::min(units, units_left_); }
  void on_record_read(std::size_t size_bytes) { spend(read_units + size_bytes / bytes_per_unit); }
  void on_record_written(std::size_t size_bytes) { spend(write_units + size_bytes / bytes_per_unit); }

 private:
  std::size_t units_left_;
};

}  // namespace whitewater::kv
