// What each member is known to have acknowledged: the newest committed entry that its log held durably. A healthy log
// never loses such an entry, so a member that lacks it runs on an older or a damaged disk. The leader learns this from
// the answers to its appends and tells all members with its heartbeats. Plain values; Node draws the conclusions
// (missing_entries.cpp).
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/lineage.hpp"
#include "core/types.hpp"

namespace whitewater::core {

// Identifies an entry. A committed entry keeps its index and term for ever.
struct EntryId {
  Index index;
  Term term;
  bool operator==(const EntryId&) const = default;
};

// Thesis §3.6.1: the later term wins, then the longer log.
[[nodiscard]] inline bool is_older(const EntryId& one, const EntryId& other) {
  return one.term != other.term ? one.term < other.term : one.index < other.index;
}

struct Acknowledged {
  NodeId member;
  EntryId entry;  // index 0: nothing is known
  bool operator==(const Acknowledged&) const = default;
};

// What one member tells another when they connect.
struct Testimony {
  Term term;             // the newest that it knows
  EntryId committed;     // the newest committed entry that the sender's log holds
  EntryId acknowledged;  // by the receiver, as far as the sender knows; index 0: nothing is known
  EntryId last{};        // the end of the sender's log; index 0: not told
  bool is_log_empty =
      false;          // `last` is zero although the sender would have told it. The receiver infers this; it is not sent
  Lineage lineage{};  // of the sender's log; without spans: not told
  bool operator==(const Testimony&) const = default;
};

// A committed entry that a member's log lacks, as others or its own notes tell.
struct MissingEntry {
  EntryId entry;
  bool was_acknowledged = false;  // by this member itself, so its disk is older than it was
  bool operator==(const MissingEntry&) const = default;
};

class AcknowledgedEntries {
 public:
  AcknowledgedEntries() = default;
  explicit AcknowledgedEntries(const std::vector<Acknowledged>& known) { merge(known); }

  // Keeps the newest entry of each member; `entry` must be committed.
  void note(NodeId member, EntryId entry);
  void merge(const std::vector<Acknowledged>& known);
  // Takes over a leader's list. It names every member of the configuration, so members that it lacks are forgotten.
  void replace_members(const std::vector<Acknowledged>& known);
  [[nodiscard]] std::optional<EntryId> of(NodeId member) const;
  // One element for each of these members, with index 0 where nothing is known.
  [[nodiscard]] std::vector<Acknowledged> list(const std::vector<Member>& members) const;
  [[nodiscard]] std::vector<Acknowledged> all() const;

 private:
  std::map<NodeId, EntryId> entries_;
};

}  // namespace whitewater::core
