// LogEnds: where the logs of the other members end, for as long as they answer. A member helps elect no older log, because
// it may have acknowledged those entries on a disk that has lost them since (docs/decisions/0011). Plain values; owned by
// Node, and never stored.
//
// One kind of entry is exempt: what the leader that this member follows has appended since they first met. No earlier run of this
// member can have acknowledged it. So the followers of a leader that could not send its last entries need not wait for them.
#pragma once

#include <map>
#include <optional>

#include "base/time.hpp"
#include "core/acknowledged.hpp"

namespace whitewater::core {

class LogEnds {
 public:
  // A member that misses two rounds of questions, and is silent for `patience`, does not answer any more.
  explicit LogEnds(base::Duration patience) : patience_(patience) {}

  // A handshake may pass one way only. So it does not bring back a member that answers no question.
  void on_handshake(base::Instant now, NodeId member, EntryId end);
  // The answers to a round of questions. `own` is the end of the own log.
  void on_round(base::Instant now, const std::map<NodeId, EntryId>& answers, EntryId own);
  // The member's process has ended.
  void on_gone(NodeId member) { told_.erase(member); }

  // Records that another member campaigns in this term, and where its log ends.
  void on_candidate(NodeId member, Term term, EntryId end);
  // This member has heard from the leader of this term.
  void on_leader(NodeId leader, Term term);

  // Returns the newest entry that a log must reach, or index 0 if no member answers. `own` is the end of this member's log.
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
    std::optional<EntryId> elected_with;  // the end of its log when it campaigned in `first`, if this member was asked
  };
  // What this process has learned about another member's log since it started.
  struct History {
    EntryId first_end;  // the end of that log at their first handshake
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
