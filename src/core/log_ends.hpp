// LogEnds tracks the last log entry of each other member, for as long as that member responds. This member does not
// help to elect a candidate with an older log. The reason is that it may have acknowledged the newer entries before its
// disk lost them (docs/decisions/0011). LogEnds is plain data that Node owns, and it is never stored on disk.
//
// The rule exempts the entries that this member's leader has appended since its first handshake with this process. This
// member cannot have acknowledged them before its restart. So if a leader could not send its last entries, its
// followers can elect a new leader without them.
#pragma once

#include <map>
#include <optional>

#include "base/time.hpp"
#include "core/acknowledged.hpp"

namespace whitewater::core {

class LogEnds {
 public:
  // A member's log stops counting once the member has missed two polling rounds and has been silent for `patience`.
  explicit LogEnds(base::Duration patience) : patience_(patience) {}

  // Records the last log entry that `member` reported in a handshake. A member that has stopped responding to polls
  // does not count again because of a handshake, since the network may work in only one direction.
  void on_handshake(base::Instant now, NodeId member, EntryId end);
  // Records the result of one polling round. `answers` holds the last log entry of each member that responded, and
  // `own` is the last entry of this member's log.
  void on_round(base::Instant now, const std::map<NodeId, EntryId>& answers, EntryId own);
  // Forgets the log of a member whose process has exited.
  void on_gone(NodeId member) { told_.erase(member); }

  // Records that another member campaigns in this term, and where its log ends.
  void on_candidate(NodeId member, Term term, EntryId end);
  // Records that this member has heard from `leader`, which leads in `term`.
  void on_leader(NodeId leader, Term term);

  // Returns the newest entry that a candidate's log must reach to get this member's vote. The index is 0 if no other
  // member responds. `own` is the last entry of this member's log.
  [[nodiscard]] EntryId newest(EntryId own) const;

 private:
  struct Told {
    EntryId end;
    base::Instant heard_at;
    bool has_missed_round = false;
    bool is_silent = false;
  };

  // The last leader that this member has heard from, and the consecutive terms in which it has led.
  struct Followed {
    NodeId leader;
    Term first;
    Term last;
    // The last entry of the leader's log when it campaigned in term `first`. It is set only if this member received
    // that vote request.
    std::optional<EntryId> elected_with;
  };
  // What this process has learned about another member's log since it started.
  struct History {
    EntryId first_end;  // The last entry of the other member's log at its first handshake with this process.
    Term campaign_term{};
    EntryId campaign_end{};
  };

  [[nodiscard]] EntryId binding_end(NodeId member, EntryId end, EntryId own) const;

  base::Duration patience_;
  std::map<NodeId, Told> told_;
  std::map<NodeId, History> histories_;
  Followed followed_;
};

}  // namespace whitewater::core
