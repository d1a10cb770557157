// LogRepairFsm plans the recovery of a member whose Raft log is too damaged to open (docs/decisions/0022). If the
// member still knows its vote, it rebuilds its log from the intact entries of all members. Otherwise it rejoins as a
// new member, provided that the other members form a healthy majority. If neither is possible yet, it waits and changes
// nothing.
//
// The class does no I/O. Its owner sends the requests and writes the new log.
#pragma once

#include <deque>
#include <optional>
#include <variant>

#include "repair/policy.hpp"
#include "repair/surveys.hpp"

namespace whitewater::repair {

struct NewLog {
  core::HardState hard_state;
  EntryId base;  // The committed entry that precedes the first element of `entries`.
  std::deque<core::Entry> entries;
};

class LogRepairFsm {
 public:
  // The action that requests the status (Survey) of every member. The owner pauses before each round except the first.
  struct AskAll {};
  struct Rejoin {
    // Whether the member keeps its old store on disk until it has rejoined and caught up. It is false if the volume has
    // no room for two stores.
    bool keeps_old_data = true;
  };
  using Action = std::variant<Ask, AskAll, NewLog, Rejoin>;

  // `surveys` must hold only this member's own status. `lacks_room` is true if the volume has no room for a second
  // store.
  LogRepairFsm(Surveys surveys, core::HardState hard_state, bool lacks_room);

  [[nodiscard]] Action next(const Policy& policy);
  void on_answer(MaybeAnswer answer);
  void on_surveys(std::map<NodeId, Survey> others);

  [[nodiscard]] SurveyQuestion question_for(NodeId member) const;
  [[nodiscard]] const Surveys& surveys() const { return surveys_; }
  [[nodiscard]] const Standing& standing() const { return standing_; }

 private:
  [[nodiscard]] Action wait(Condition condition, std::string remedy);
  [[nodiscard]] Action rejoin();
  [[nodiscard]] bool begin_fetch();
  [[nodiscard]] std::vector<Index> bases() const;
  [[nodiscard]] std::vector<EntryId> ends() const;

  Surveys surveys_;
  core::HardState hard_state_;
  bool lacks_room_;
  bool are_surveys_spent_ = false;
  std::optional<EntryFetch> fetch_;
  NewLog log_;
  std::size_t fetched_bytes_ = 0;
  Index lacking_;  // The index of the newest entry of this member's log that none of the members can supply.
  Standing standing_ = asking_the_others();
};

}  // namespace whitewater::repair
