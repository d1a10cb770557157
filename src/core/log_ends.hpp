// LogEnds tracks the last log entry of each reachable peer. This member refuses to vote for a candidate whose log is
// older than any of those peers' logs (docs/decisions/0011). This guards against a restart from an older copy of this
// member's disk. After such a restart, this member may lack entries that it helped to commit, so Raft's usual log
// comparison is not enough.
//
// The rule exempts entries that the leader created after this process first connected to it, because the restart cannot
// have lost those. Without the exemption, a reachable leader that fails to replicate its newest entries would block the
// election of a successor.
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
  // This member periodically asks each peer for its last log entry. A peer counts as unreachable once it has missed two
  // such requests and has been silent for `patience`.
  explicit LogEnds(base::Duration patience) : patience_(patience) {}

  // Records the last log entry that `member` reported in a handshake. A handshake does not make an unreachable member
  // count as reachable again, because the network may work in only one direction. Only an answer in on_round() does
  // that.
  void on_handshake(base::Instant now, NodeId member, EntryId end);
  // Records the result of one polling round. `answers` holds the last log entry of each member that responded, and
  // `own` is the last entry of this member's log.
  void on_round(base::Instant now, const std::map<NodeId, EntryId>& answers, EntryId own);
  // Forgets the last log entry that `member` reported. This member then no longer compares candidates' logs with that
  // entry when it votes. Call it when `member` has exited or its log has diverged from this member's.
  void on_gone(NodeId member) { told_.erase(member); }

  // Records that another member campaigns in this term, and where its log ends.
  void on_candidate(NodeId member, Term term, EntryId end);
  // Records that this member has heard from `leader`, which leads in `term`.
  void on_leader(NodeId leader, Term term);

  // Returns the entry that a candidate's log must reach to get this member's vote, or index 0 if no peer is reachable.
  // This is normally the newest last entry among the reachable peers; binding_end() describes an exception for the
  // leader. `own` is the last entry of this member's log.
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
  // Facts about one peer's log, collected since this process started.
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
