// Salvage manages the data that remains on a member whose log cannot be opened. It reports what the member holds,
// serves the readable data to other members, and builds a new log if that needs no other member. It changes nothing on
// disk. It does no I/O of its own, but it blocks on reads from the log::LogImage.
#pragma once

#include <optional>
#include <vector>

#include "repair/donor.hpp"
#include "repair/log_repair_fsm.hpp"

namespace whitewater::repair {

// What a starting member has found in its data directory apart from its damaged log: its identity, its store and its
// state files.
struct Leftovers {
  bool has_identity = true;
  Holdings holdings;  // The store that this points to must outlive the Salvage.
  Index stored;
  std::uint64_t store_bytes = 0;
  core::Configuration configuration;  // The cluster configuration that the store contains.
  // The last entry of the snapshot from which the store was installed, if there was one.
  std::optional<core::TermRun> installed;
  // The member's stored record of the entries that each member has acknowledged.
  std::vector<core::Acknowledged> acknowledged;
  std::optional<core::MissingEntry> missing;
};

class Salvage {
 public:
  // `image` must outlive the Salvage. See Donor's constructor for `first_view`.
  Salvage(NodeId self, log::LogImage& image, const Leftovers& leftovers, std::uint64_t first_view);

  // Returns this member's status report for repairs. Its `knows_vote` is false if other files in the data directory
  // show that the log once had more entries. The Raft vote is stored in the log, so the newest vote may have been lost
  // with those entries.
  [[nodiscard]] const Survey& survey() const { return survey_; }
  [[nodiscard]] const log::SalvagedLog& log() const { return log_; }
  [[nodiscard]] core::HardState hard_state() const { return log_.hard_state.value_or(core::HardState{}); }
  // Returns whether a log entry or store record that was readable when this object was created has failed to read
  // since. survey() is then out of date.
  [[nodiscard]] bool has_decayed() const { return has_decayed_; }

  // Serves a repair request from the member `asker`. If the response is a Survey, the owner must fill in its `report`.
  [[nodiscard]] Answer answer(base::Instant now, NodeId asker, const Question& question);
  [[nodiscard]] LogRepairFsm begin_repair(bool lacks_room) const;
  // Returns an intact log if this member's own store and entries are enough to build one, and otherwise nullopt.
  [[nodiscard]] std::optional<NewLog> mend_alone();
  // Builds a log for forcing a new cluster from this member's data. The log starts after the store's applied index, and
  // holds as many consecutive intact entries as possible, committed or not.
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
