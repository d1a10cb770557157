// LogRepairFsm: what a member does whose log does not open, before it takes part again (docs/decisions/0022). If it still
// knows its vote, it puts a whole log together from the entries of all members. If not, it joins as a new member, and
// only beside a ready majority. It waits for as long as neither is possible, and changes nothing meanwhile. Pure; its
// owner asks the members and writes the new log.
#pragma once

#include <deque>
#include <optional>
#include <variant>

#include "repair/policy.hpp"
#include "repair/surveys.hpp"

namespace whitewater::repair {

struct NewLog {
  core::HardState hard_state;
  EntryId base;  // before the first entry; committed
  std::deque<core::Entry> entries;
};

class LogRepairFsm {
 public:
  struct AskAll {};  // for their surveys, after a pause unless it is the first time
  struct Rejoin {
    bool keeps_old_data = true;  // false: the volume has no room for both
  };
  using Action = std::variant<Ask, AskAll, NewLog, Rejoin>;

  // `surveys` holds the own one alone. `lacks_room`: for another store beside the own one.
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
  Index lacking_;  // the last entry of the own log that is whole nowhere
  Standing standing_ = asking_the_others();
};

}  // namespace whitewater::repair
