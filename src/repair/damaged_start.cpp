#include "repair/damaged_start.hpp"

#include <algorithm>

#include "replica/log_start.hpp"

namespace whitewater::repair {

DamagedStore damaged_store(std::string sentence, std::shared_ptr<const kv::Remains> remains, bool differs,
                           std::uint64_t size_bytes) {
  if (differs) return {std::move(sentence), StoreState::differs, nullptr, size_bytes};
  if (!remains || remains->meta().applied.is_zero())
    return {std::move(sentence), StoreState::none, nullptr, size_bytes};
  return {std::move(sentence), StoreState::holed, std::move(remains), size_bytes};
}

Fit fit_of(const log::RecoveredLog& log, Index stored, const std::optional<core::TermRun>& installed) {
  if (replica::is_log_behind_snapshot(log, stored, installed)) return Fit::fits;
  if (stored > log.last_index) return Fit::store_is_ahead;
  return stored.next() < log.first_index ? Fit::store_is_behind : Fit::fits;
}

EntryId own_note(NodeId self, const std::vector<core::Acknowledged>& acknowledged) {
  return core::AcknowledgedEntries(acknowledged).of(self).value_or(EntryId{});
}

Index committed_at_start(const log::RecoveredLog& log, Index stored, EntryId noted) {
  const bool is_held = !noted.term.is_zero() && log.terms.term_at(noted.index) == noted.term;
  return std::max({stored, log.first_index.prev(), is_held ? noted.index : Index()});
}

}  // namespace whitewater::repair
