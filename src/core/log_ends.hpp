// LogEnds: where the logs of the other members end, for as long as they answer. A member helps elect no older log, because
// it may have acknowledged those entries on a disk that has lost them since (docs/decisions/0011). Plain values; owned by
// Node, and never stored.
#pragma once

#include <map>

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

  // Index 0: nobody answers.
  [[nodiscard]] EntryId newest() const;

 private:
  struct Told {
    EntryId end;
    base::Instant heard_at;
    bool has_missed_round = false;
    bool is_silent = false;
  };

  base::Duration patience_;
  std::map<NodeId, Told> told_;
};

}  // namespace whitewater::core
