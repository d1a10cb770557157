// WorkBudget: how much the store may do before the reactor gets a turn. It counts work and not time, so that a seed of
// the simulator always gives the same slices. A unit is about one key of the index. Pure; lives for one slice.
#pragma once

#include <algorithm>
#include <cstddef>

namespace whitewater::kv {

// Keys whose memory is fetched at once.
inline constexpr std::size_t prefetched_max = 32;

class WorkBudget {
 public:
  static constexpr std::size_t head_units = 4;
  static constexpr std::size_t sort_units = 8;
  static constexpr std::size_t write_units = 32;
  static constexpr std::size_t read_units = 64;
  static constexpr std::size_t bytes_per_unit = 64;
  // A few milliseconds.
  static constexpr std::size_t slice_units = 2048 * write_units;

  explicit WorkBudget(std::size_t units = slice_units) : units_left_(units) {}

  // Work is counted after it is done, so even the smallest budget makes progress.
  [[nodiscard]] bool is_spent() const { return units_left_ == 0; }
  void spend(std::size_t units) { units_left_ -= std::min(units, units_left_); }
  void on_record_read(std::size_t size_bytes) { spend(read_units + size_bytes / bytes_per_unit); }
  void on_record_written(std::size_t size_bytes) { spend(write_units + size_bytes / bytes_per_unit); }

 private:
  std::size_t units_left_;
};

}  // namespace whitewater::kv
