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

  // The member asks for votes in this term, with a log that ends there.
  void on_candidate(NodeId member, Term term, EntryId end);
  // This member has heard from the leader of this term.
  void on_leader(NodeId leader, Term term);

  // The newest end that a log must reach. `own` is the end of the own log. Index 0: nobody answers.
  [[nodiscard]] EntryId newest(EntryId own) const;

 private:
  struct Told {
    EntryId end;
    base::Instant heard_at;
    bool has_missed_round = false;
    bool is_silent = false;
  };

  // The last leader that this member has heard from, and its unbroken sequence of terms.
  struct Followed {
    NodeId leader;
    Term first;
    Term last;
    std::optional<EntryId> elected_with;  // the end of its log when it campaigned in `first`, if this member was asked
  };
  // What this run knows of a member's past.
  struct History {
    EntryId first_end;  // at its first handshake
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
