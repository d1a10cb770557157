// LogEnds tracks the last log entry of each other member, for as long as that member responds. This member does not
// vote for a candidate whose log is older than one of those logs (docs/decisions/0011). The reason is that this member
// may have restarted on an older copy of its disk. It may thus have helped to commit entries that only another member's
// log still shows.
//
// There is one exception. A candidate need not have the entries that the leader created after this process first
// connected to that leader. This member cannot have lost those entries in its restart, because they did not exist yet.
// So if a leader fails to replicate its last entries, its followers can still elect a new leader.
//
// LogEnds is plain data that Node owns, and it is never stored on disk.
#pragma once

#include <map>
#include <optional>

#include "base/time.hpp"
#include "core/acknowledged.hpp"

namespace whitewater::core {

class LogEnds {
 public:
  // This member votes only for candidates whose logs are as up to date as those of all reachable members. A member
  // counts as unreachable once it has missed two polls for its last log entry and has been silent for `patience`.
  explicit LogEnds(base::Duration patience) : patience_(patience) {}

  // Records the last log entry that `member` reported in a handshake. A handshake does not make an unreachable member
  // count as reachable again, because the network may work in only one direction. Only an answer in on_round() does
  // that.
  void on_handshake(base::Instant now, NodeId member, EntryId end);
  // Records the result of one polling round. `answers` holds the last log entry of each member that responded, and
  // `own` is the last entry of this member's log.
  void on_round(base::Instant now, const std::map<NodeId, EntryId>& answers, EntryId own);
  // Forgets the last log entry that `member` reported, so that candidates no longer need it to get this member's vote.
  // Call it when `member` has exited or its log has diverged from this member's.
  void on_gone(NodeId member) { told_.erase(member); }

  // Records that another member campaigns in this term, and where its log ends.
  void on_candidate(NodeId member, Term term, EntryId end);
  // Records that this member has heard from `leader`, which leads in `term`.
  void on_leader(NodeId leader, Term term);

  // Returns the entry that a candidate's log must reach to get this member's vote. This is the end of the most
  // up-to-date log among the other reachable members. The leader's log counts only up to binding_end(), which leaves
  // out the entries that it created after this process started. The index is 0 if no other member is reachable. `own`
  // is the last entry of this member's log.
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
    // The last entry of `leader`'s log at the time when it was elected in term `first`. It is taken from the vote
    // request of that election, and is unset if this member did not receive that request.
    std::optional<EntryId> elected_with;
  };
  // What this process has learned about another member's log since it started.
  struct History {
    EntryId first_end;  // The last log entry that the peer reported in its first handshake since this process started.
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
