// LogEnds tracks the last log entry of each other member, for as long as that member responds. This member does not
// vote for a candidate whose log is older than one of those logs. The reason is that this member may have acknowledged
// the newer entries and then lost them with its disk (docs/decisions/0011). LogEnds is plain data that Node owns, and
// it is never stored on disk.
//
// A candidate does not need the entries that the leader appended after its first handshake with this process. Those
// entries were created after this member restarted, so it cannot have acknowledged and lost them. If a leader fails to
// replicate its last entries, its followers can therefore still elect a new leader.
#pragma once

#include <map>
#include <optional>

#include "base/time.hpp"
#include "core/acknowledged.hpp"

namespace whitewater::core {

class LogEnds {
 public:
  // Candidates no longer have to match another member's log once that member has missed two polling rounds and has been
  // silent for `patience`.
  explicit LogEnds(base::Duration patience) : patience_(patience) {}

  // Records the last log entry that `member` reported in a handshake. If the member has stopped responding to polls,
  // elections keep ignoring its log despite the handshake, because the network may work in only one direction.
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

  // Returns the entry that a candidate's log must reach to get this member's vote. It is the newest last entry among
  // the other members that still respond, apart from exempt entries of the leader (see binding_end()). Its index is 0
  // if no other member responds. `own` is the last entry of this member's log.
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
    // The last entry of `leader`'s log when it campaigned for the first of its consecutive terms. It is set only if
    // this member received that vote request.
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
