// Tracks, for each member, the newest committed entry that the member is known to have stored durably. A healthy log
// never loses such an entry, so a member that lacks it runs on an older or a damaged disk. The leader learns these
// entries from the responses to its appends, and sends them to all members with its heartbeats. This file only defines
// the data types. The code that handles a lost entry is in missing_entries.cpp.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/lineage.hpp"
#include "core/types.hpp"

namespace whitewater::core {

// Identifies a log entry by its index and term. Neither ever changes once the entry is committed.
struct EntryId {
  Index index;
  Term term;
  bool operator==(const EntryId&) const = default;
};

// Returns true if a log that ends at `one` is less up to date than a log that ends at `other`. Terms are compared
// first, then indexes (thesis §3.6.1).
[[nodiscard]] inline bool is_older(const EntryId& one, const EntryId& other) {
  return one.term != other.term ? one.term < other.term : one.index < other.index;
}

struct Acknowledged {
  NodeId member;
  EntryId entry;  // The newest committed entry that `member` has acknowledged. Its index is 0 if none is known.
  bool operator==(const Acknowledged&) const = default;
};

// The Raft state that a member reports to a peer in the handshake. The peer uses it to detect that its own log has lost
// entries, or that the two logs have diverged.
struct Testimony {
  Term term;          // The newest term that the sender knows.
  EntryId committed;  // The newest committed entry that the sender's log holds.
  // The newest committed entry that the receiver of this handshake has acknowledged, according to the sender's records.
  // Its index is 0 if the sender has no such record.
  EntryId acknowledged;
  // The last entry of the sender's log. Its index is 0 if the log is empty or the sender did not report it.
  // `is_log_empty` is true only in the first case. The receiver infers that flag; it is not sent.
  EntryId last{};
  bool is_log_empty = false;
  Lineage lineage{};  // A summary of the terms in the sender's log, or an empty summary if the sender reported none.
  bool operator==(const Testimony&) const = default;
};

// A committed entry that this member's log lacks. The member learns of the entry from a peer's handshake, or from its
// saved AcknowledgedEntries. Those are stored separately from the log, so they survive the loss of the log's tail.
struct MissingEntry {
  EntryId entry;
  // True if this member once acknowledged the committed entry that its log now lacks, which means that its disk has
  // gone back to an older state.
  bool was_acknowledged = false;
  bool operator==(const MissingEntry&) const = default;
};

class AcknowledgedEntries {
 public:
  AcknowledgedEntries() = default;
  explicit AcknowledgedEntries(const std::vector<Acknowledged>& known) { merge(known); }

  // Records that `member` has acknowledged `entry`, unless a newer entry is already recorded for it. `entry` must be
  // committed.
  void note(NodeId member, EntryId entry);
  void merge(const std::vector<Acknowledged>& known);
  // Merges the list from a leader's heartbeat. That list covers every member of the configuration, so members that are
  // not in it are forgotten.
  void replace_members(const std::vector<Acknowledged>& known);
  [[nodiscard]] std::optional<EntryId> of(NodeId member) const;
  // Returns the newest acknowledged entry of each of `members`. The index is 0 for a member about which nothing is
  // known.
  [[nodiscard]] std::vector<Acknowledged> list(const std::vector<Member>& members) const;
  [[nodiscard]] std::vector<Acknowledged> all() const;

 private:
  std::map<NodeId, EntryId> entries_;
};

}  // namespace whitewater::core
