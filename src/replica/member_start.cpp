#include "replica/member_start.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "replica/log_start.hpp"

namespace whitewater::replica {

core::NodeStart node_start(log::RecoveredLog& recovered, StoredState stored, base::Duration election_timeout,
                           base::Rng& rng) {
  core::NodeStart start;
  start.hard_state = recovered.hard_state;
  start.log = take_log_start(recovered);
  start.applied = stored.applied;
  start.configuration = std::move(stored.configuration);
  start.rng_seed = rng.next();
  // After a start, the first campaign may begin before a full election timeout has passed. That is harmless, because a
  // pre-vote does not disturb a live leader.
  const auto half_timeout_ns = static_cast<std::uint64_t>(election_timeout.count()) / 2;
  start.first_election_delay = base::Duration(rng.in_range(half_timeout_ns / 3, half_timeout_ns));
  start.acknowledged = std::move(stored.acknowledged);
  start.missing = stored.missing;
  start.damaged_at = stored.damaged_at;
  start.lineage = std::move(stored.lineage);
  return start;
}

std::vector<core::Member> members_to_ask(const core::NodeStart& start) {
  for (const core::Entry& entry : std::views::reverse(start.log.entries)) {
    if (entry.type != core::EntryType::configuration) continue;
    if (const auto configuration = core::decode_configuration(entry.payload.view())) return configuration->members();
  }
  return start.configuration.members();
}

core::Testimony testimony_at_start(core::Term term, core::EntryId last,
                                   const std::vector<core::Acknowledged>& acknowledged, core::NodeId peer,
                                   core::Lineage lineage) {
  return {term, {},    core::AcknowledgedEntries(acknowledged).of(peer).value_or(core::EntryId{}),
          last, false, std::move(lineage)};
}

core::Lineage lineage_at_start(const core::NodeStart& start, core::NodeId self) {
  core::Lineage lineage = core::lineage_of(start.log, start.lineage, start.applied);
  const auto noted = core::AcknowledgedEntries(start.acknowledged).of(self);
  if (noted && lineage.term_at(noted->index) == noted->term)
    lineage.committed = std::max(lineage.committed, noted->index);
  return lineage;
}

core::EntryId end_of(const log::RecoveredLog& recovered) {
  return {recovered.last_index, recovered.terms.term_at(recovered.last_index)};
}

bool is_worth_noting(const std::optional<core::MissingEntry>& missing, bool is_introduced) {
  return !missing || missing->was_acknowledged || !is_introduced;
}

}  // namespace whitewater::replica
