// HeldErases: erases of a compaction that wait for a table of their own. In one table with new records they would make
// it overlap all tables in between, and RocksDB would rewrite those. Pure; owned by RocksdbBackend. What is held is
// lost with the process, which leaves the compaction at an earlier step.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

class HeldErases {
 public:
  // They are written in one turn, which takes about 10 ms for so many.
  static constexpr std::size_t count_max = 40'000;

  // Holding pays only while new records fill one table after the other.
  void on_separate_table() { is_holding_ = true; }

  // False: write them now, together with all that are held.
  [[nodiscard]] bool hold(std::span<const RecordId> erases) {
    is_holding_ = is_holding_ && ids_.size() + erases.size() <= count_max;
    if (is_holding_) ids_.insert(ids_.end(), erases.begin(), erases.end());
    return is_holding_;
  }

  [[nodiscard]] std::span<const RecordId> ids() const { return ids_; }
  void on_written() { ids_ = std::vector<RecordId>(); }

 private:
  std::vector<RecordId> ids_;
  bool is_holding_ = false;
};

}  // namespace whitewater::kv
