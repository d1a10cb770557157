// Salvage: what is left to a member whose log does not open. It says what the member holds, gives others what can be
// read, and makes a new log where that needs no other member. It changes nothing. Pure; it waits for the image.
#pragma once

#include <optional>
#include <vector>

#include "repair/donor.hpp"
#include "repair/log_repair_fsm.hpp"

namespace whitewater::repair {

// What a start has found beside a damaged log.
struct Leftovers {
  bool has_identity = true;
  Holdings holdings;  // its store outlives the Salvage
  Index stored;
  std::uint64_t store_bytes = 0;
  core::Configuration configuration;             // the store's
  std::optional<core::TermRun> installed;        // where the snapshot ended that the store was made of
  std::vector<core::Acknowledged> acknowledged;  // the member's notes
  std::optional<core::MissingEntry> missing;
};

class Salvage {
 public:
  // `image` outlives it. See Donor for `first_view`.
  Salvage(NodeId self, log::LogImage& image, const Leftovers& leftovers, std::uint64_t first_view);

  // The member does not know its vote if the store or the notes show that the log went further.
  [[nodiscard]] const Survey& survey() const { return survey_; }
  [[nodiscard]] const log::SalvagedLog& log() const { return log_; }
  [[nodiscard]] core::HardState hard_state() const { return log_.hard_state.value_or(core::HardState{}); }
  // An entry that was whole cannot be read any more, so the survey is out of date.
  [[nodiscard]] bool has_decayed() const { return has_decayed_; }

  // A survey's report is left to the owner.
  [[nodiscard]] Answer answer(base::Instant now, NodeId asker, const Question& question);
  [[nodiscard]] LogRepairFsm begin_repair(bool lacks_room) const;
  // The whole log, if the own store and the own entries make up for the damage.
  [[nodiscard]] std::optional<NewLog> mend_alone();
  // For a new cluster: the longest log that the whole entries make behind the store, whether it was committed or not.
  [[nodiscard]] NewLog rest();
  [[nodiscard]] Index rest_upto() const;

 private:
  struct Rest {
    EntryId base;
    std::vector<Fetch> entries;
  };

  [[nodiscard]] Surveys alone() const { return {self_, {{self_, survey_}}}; }
  void read_configuration();
  void judge_vote(const Leftovers& leftovers);
  [[nodiscard]] Rest plan_rest() const;
  [[nodiscard]] Answer read(const EntriesQuestion& question);

  NodeId self_;
  log::LogImage& image_;
  log::SalvagedLog log_;
  Holdings holdings_;
  Donor donor_;
  Survey survey_;
  bool has_decayed_ = false;
};

}  // namespace whitewater::repair
