#include "kv/revision_mirror.hpp"

namespace whitewater::kv {

RevisionMirror::Progress RevisionMirror::apply_some(WriteTxn& writer, WorkBudget& budget) {
  for (; checked_count_ < changes_.size(); ++checked_count_) {
    if (budget.is_spent()) return Progress::unfinished;
    const Change& change = changes_[checked_count_];
    if (!writer.follows_from_keys(change)) return Progress::contradicts_keys;
    if (!writer.is_lease_known(change.kv.lease)) return Progress::lacks_lease;
    budget.spend(WorkBudget::sort_units);
  }
  for (; written_count_ < changes_.size(); ++written_count_) {
    if (budget.is_spent()) return Progress::unfinished;
    writer.mirror(changes_[written_count_], budget);
  }
  return Progress::done;
}

}  // namespace whitewater::kv
