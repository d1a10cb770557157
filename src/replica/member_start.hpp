// The start of a member whose log has opened: what it tells and asks the others before it takes part, and what its core
// begins with (docs/decisions/0011). Pure; the server and the simulator run the same start.
#pragma once

#include <optional>
#include <vector>

#include "core/node.hpp"
#include "log/recovery.hpp"

namespace whitewater::replica {

// What a start has found beside the log.
struct StoredState {
  core::Index applied;
  core::Configuration configuration;
  std::optional<core::Index> damaged_at;  // see core::NodeStart
  std::vector<core::Acknowledged> acknowledged;
  std::optional<core::MissingEntry> missing;
  core::Lineage lineage{};  // as the member has last written it down
};

// Takes the entries out of `recovered`. The time and the known term are left to the caller.
[[nodiscard]] core::NodeStart node_start(log::RecoveredLog& recovered, StoredState stored,
                                         base::Duration election_timeout, base::Rng& rng);

// The members to ask: those of the configuration at the end of the log, committed or not. It may be empty.
[[nodiscard]] std::vector<core::Member> members_to_ask(const core::NodeStart& start);

// What a member without a replica tells `peer`. `last` is the end of its log.
[[nodiscard]] core::Testimony testimony_at_start(core::Term term, core::EntryId last,
                                                 const std::vector<core::Acknowledged>& acknowledged, core::NodeId peer,
                                                 core::Lineage lineage = {});
// The lineage that a member tells before it has a replica. `start` is what node_start() has returned.
[[nodiscard]] core::Lineage lineage_at_start(const core::NodeStart& start, core::NodeId self);
[[nodiscard]] core::EntryId end_of(const log::RecoveredLog& recovered);

// Whether `missing` replaces the note on the disk. After its introduction, a member that lacks entries that it has never
// acknowledged is only behind.
[[nodiscard]] bool is_worth_noting(const std::optional<core::MissingEntry>& missing, bool is_introduced);

}  // namespace whitewater::replica
