// RevisionMirror: applies one revision of a standby's source, in slices. Nothing can be taken back, so it checks every change
// before it makes the first. It is a SlicedCommand. Pure.
#pragma once

#include <utility>
#include <vector>

#include "kv/write_txn.hpp"

namespace whitewater::kv {

class RevisionMirror {
 public:
  explicit RevisionMirror(std::vector<Change> changes) : changes_(std::move(changes)) {}

  [[nodiscard]] std::optional<CommandResponse> operator()(WriteTxn& writer, WorkBudget& budget);

 private:
  std::vector<Change> changes_;
  std::size_t checked_count_ = 0;
  std::size_t written_count_ = 0;
};

}  // namespace whitewater::kv
