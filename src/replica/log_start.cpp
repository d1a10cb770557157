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
  // If entries are missing between the store's applied index and the log's first entry, a repair has reset the log to a
  // later position. The log is then ahead of the installed snapshot.
  if (recovered.first_index > applied.next()) return false;
  return recovered.last_index < installed->first || recovered.terms.term_at(installed->first) != installed->term;
}

log::LogAppend begin_behind_snapshot(log::RecoveredLog& recovered, core::TermRun end, std::uint64_t token) {
  // Installing the snapshot raised this member's current term to the snapshot's, but the crash may have lost that
  // write. A term that was never persisted cannot have a vote, so restore the term with an empty vote.
  if (recovered.hard_state.term < end.term) recovered.hard_state = {end.term, core::NodeId{}};
  recovered.first_index = end.first.next();
  recovered.last_index = end.first;
  recovered.entries.clear();
  recovered.terms.reset(end.first, end.term);
  return {token, recovered.hard_state, {}, log::LogReset{end.first.next(), end.term}};
}

}  // namespace whitewater::replica
