// RevisionMirror applies one revision from a standby's source cluster, spread over several calls as a SlicedCommand.
// Changes cannot be rolled back, so it checks all of them before it applies the first. It does no I/O.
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
