#include "replica/log_start.hpp"

#include <utility>

namespace whitewater::replica {

core::LogStart take_log_start(log::RecoveredLog& recovered) {
  core::LogStart start;
  start.terms.assign(recovered.terms.runs().begin(), recovered.terms.runs().end());
  const core::Term prev_term = recovered.terms.term_at(recovered.terms.boundary());
  if (!prev_term.is_zero()) start.prev_term = prev_term;
  start.last_index = recovered.last_index;
  start.entries = std::exchange(recovered.entries, {});
  return start;
}

bool is_log_behind_snapshot(const log::RecoveredLog& recovered, core::Index applied,
                            const std::optional<core::TermRun>& installed) {
  if (!installed || applied != installed->first) return false;
  // If the log starts beyond the store's next entry, a repair has reset it since the snapshot was installed. Such a log
  // is newer than the snapshot and must be kept.
  if (recovered.first_index > applied.next()) return false;
  return recovered.last_index < installed->first || recovered.terms.term_at(installed->first) != installed->term;
}

log::LogAppend begin_behind_snapshot(log::RecoveredLog& recovered, core::TermRun end, std::uint64_t token) {
  // A crash during a snapshot installation can leave the persisted term below the snapshot's term. Raise it now. An
  // empty vote is correct, because a member never votes in a term that it has not persisted.
  if (recovered.hard_state.term < end.term) recovered.hard_state = {end.term, core::NodeId{}};
  recovered.first_index = end.first.next();
  recovered.last_index = end.first;
  recovered.entries.clear();
  recovered.terms.reset(end.first, end.term);
  return {token, recovered.hard_state, {}, log::LogReset{end.first.next(), end.term}};
}

}  // namespace whitewater::replica
