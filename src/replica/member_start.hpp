// Helpers for the startup of a member, after its log is opened (docs/decisions/0011). They build the Raft core's
// initial state, and the state that the member exchanges with its peers before it takes part in Raft. They do no I/O,
// so the server and the simulator share them.
#pragma once

#include <optional>
#include <vector>

#include "core/node.hpp"
#include "log/recovery.hpp"

namespace whitewater::replica {

// The state that a starting member has read from disk, apart from the log.
struct StoredState {
  core::Index applied;
  core::Configuration configuration;
  // If the store is damaged, this is its real applied index, which can be lower than `applied`. `configuration` then
  // belongs to this index. See core::NodeStart.
  std::optional<core::Index> damaged_at;
  std::vector<core::Acknowledged> acknowledged;
  std::optional<core::MissingEntry> missing;
  core::Lineage lineage{};  // The summary of the log's terms that the member last saved to disk.
};

// Builds the Raft core's initial state, and moves the entries out of `recovered`. The caller must still set `now` and
// `known_term` in the result.
[[nodiscard]] core::NodeStart node_start(log::RecoveredLog& recovered, StoredState stored,
                                         base::Duration election_timeout, base::Rng& rng);

// Returns the members whose Raft state a starting member requests. They are the members of the newest configuration in
// the log, whether or not it is committed. The result may be empty.
[[nodiscard]] std::vector<core::Member> members_to_ask(const core::NodeStart& start);

// Returns the Raft state that a starting member reports to `peer` in a handshake, before its Replica exists. `last` is
// the last entry of its log.
[[nodiscard]] core::Testimony testimony_at_start(core::Term term, core::EntryId last,
                                                 const std::vector<core::Acknowledged>& acknowledged, core::NodeId peer,
                                                 core::Lineage lineage = {});
// Returns the summary of the log's terms that a starting member sends in handshakes, before its Replica exists. `start`
// is the result of node_start().
[[nodiscard]] core::Lineage lineage_at_start(const core::NodeStart& start, core::NodeId self);
[[nodiscard]] core::EntryId end_of(const log::RecoveredLog& recovered);

// Returns whether `missing`, a committed entry that this member's log lacks, should be recorded on disk. If this member
// had acknowledged the entry, its disk has lost data, so the result is true. Other entries are recorded only during
// startup (`is_introduced` is false). Later they merely indicate normal replication lag.
[[nodiscard]] bool is_worth_noting(const std::optional<core::MissingEntry>& missing, bool is_introduced);

}  // namespace whitewater::replica
