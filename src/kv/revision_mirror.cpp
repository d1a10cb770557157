#include "kv/revision_mirror.hpp"

namespace whitewater::kv {

std::optional<CommandResponse> RevisionMirror::operator()(WriteTxn& writer, WorkBudget& budget) {
  for (; checked_count_ < changes_.size(); ++checked_count_) {
    if (budget.is_spent()) return std::nullopt;
    const Change& change = changes_[checked_count_];
    if (!writer.follows_from_keys(change)) return ErrorCode::contradicts_keys;
    if (!writer.is_lease_known(change.kv.lease)) return ErrorCode::lease_not_found;
    budget.spend(WorkBudget::sort_units);
  }
  for (; written_count_ < changes_.size(); ++written_count_) {
    if (budget.is_spent()) return std::nullopt;
    writer.mirror(changes_[written_count_], budget);
  }
  return Done{writer.revision()};
}

}  // namespace whitewater::kv
