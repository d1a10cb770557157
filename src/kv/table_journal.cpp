#include "kv/table_journal.hpp"

#include <algorithm>

namespace whitewater::kv {

void TableJournal::add(const TableChange& change) {
  changes_.push_back({change.index, change.revision, change.is_removal, std::string(change.record)});
  bytes_ += changes_.back().memory_bytes();
  while (bytes_ > journal_bytes_max) {
    start_ = changes_.front().index;
    bytes_ -= changes_.front().memory_bytes();
    changes_.pop_front();
  }
}

void TableJournal::for_each_after(Index index, const std::function<bool(const TableChange&)>& visit) const {
  for (auto kept = std::ranges::upper_bound(changes_, index, {}, &Kept::index); kept != changes_.end(); ++kept) {
    if (!visit({kept->index, kept->revision, kept->is_removal, kept->record})) return;
  }
}

}  // namespace whitewater::kv
