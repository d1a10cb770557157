// RepairFsm decides everything that a member with a running replica does about damage. It polls the other members for
// their status (Survey), serves their requests, compares its store with theirs, and fetches the data that it lacks. It
// only reads the replica and does no I/O: its owner carries out the actions. The server (server/repair) and the
// simulator run the same code.
//
// The owner runs three concurrent loops, each with one request in flight: the status polling, next_repair() and
// next_comparison().
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log_line.hpp"
#include "log/planner.hpp"
#include "repair/comparison_fsm.hpp"
#include "repair/damaged_start.hpp"
#include "repair/donor.hpp"
#include "repair/store_repair_fsm.hpp"
#include "replica/member_fsm.hpp"

namespace whitewater::repair {

struct RepairOptions {
  ComparisonOptions comparison;
  // After this long without a leader, a member may fetch the log entries that it lacks directly from other members.
  // That lets it win an election when the member with the most up-to-date log is damaged or cannot be elected.
  base::Duration leaderless_limit = base::seconds(1);
  std::size_t piece_bytes = piece_bytes_max;
};

struct RepairStart {
  std::optional<DamagedStore> damaged;
  std::uint64_t first_view = 0;
  PassStart comparison;
  kv::RecordId compared_upto;
  // The value of ComparisonFsm::doubts_majority() from before the restart. It is true if most members were restored
  // from older disks. This member's store is then not replaced just because it differs from theirs.
  bool doubts_majority = false;
};

class RepairFsm {
 public:
  // Tells the owner to read these entries from the log, and to pass the result to finish().
  struct LogRead {
    EntriesQuestion question;
    std::size_t bytes_max = 0;
  };
  using Reply = std::variant<Answer, StoreRead, LogRead>;
  // Reports that damage was found or repaired. The owner logs and counts these events.
  struct Event {
    enum class Kind : std::uint8_t { found, mended } kind;
    Part part;
    std::string sentence;
  };

  // `member` and `log` must outlive the RepairFsm.
  RepairFsm(RepairOptions options, const replica::MemberFsm& member, const log::LogPlanner& log, RepairStart start,
            base::Instant now);

  void set_policy(Policy policy) { policy_ = policy; }
  void set_pace(PaceOptions pace) { comparison_.set_pace(pace); }
  // Sets the disk space that is available for a new store.
  void set_free_bytes(std::uint64_t bytes) { free_bytes_ = bytes; }
  // Updates this object from the replica's current state, such as new damage to the store or a lost leader. Call it
  // often. on_surveys(), next_repair() and next_comparison() call it too.
  void look(base::Instant now);
  // Must be called before the replica's store is replaced, whether by a repair or for any other reason.
  void on_store_gone();

  [[nodiscard]] SurveyQuestion question_for(NodeId member) const;
  void on_surveys(base::Instant now, std::map<NodeId, Survey> others);
  // Returns the last log entry of every other member that has responded. Pass the result to Replica::on_log_ends()
  // after each polling round.
  [[nodiscard]] std::map<NodeId, EntryId> log_ends() const;
  [[nodiscard]] base::Duration survey_pause() const;
  // Returns true if this member's cluster configuration may be out of date. The caller must then poll not only the
  // configured members, but also any members that their responses mention.
  [[nodiscard]] bool asks_beyond_configuration() const;

  [[nodiscard]] RepairAction next_repair(base::Instant now);
  [[nodiscard]] bool is_copying() const { return store_.is_busy(); }
  void on_repair_answer(MaybeAnswer answer);
  void on_backend(std::unique_ptr<kv::Backend> backend) { store_.on_backend(std::move(backend)); }

  // Call this instead of on_backend() if the volume has no room for a new store.
  void on_no_room(base::Instant now) { store_.on_no_room(now, surveys_); }

  // Returns the next action of the store comparison. After a Differs action, the owner must persist that verdict and
  // report the damage to the replica.
  [[nodiscard]] ComparisonFsm::Action next_comparison(base::Instant now);
  void on_comparison_answer(base::Instant now, MaybeAnswer answer) { comparison_.on_answer(now, std::move(answer)); }
  void begin_check(base::Instant now);
  // Starts to verify the whole store against the other members' stores, unless that has just been done. Call it before
  // handing out a copy of the store, and get the result from is_proven().
  void want_proof(base::Instant now);
  // Returns the result of the store verification that want_proof() started, or nullopt if it is still running. The
  // result is false if the store is damaged, or if any hash differed from another member's in the meantime.
  [[nodiscard]] std::optional<bool> is_proven(base::Instant now);

  // Serves a repair request from the member `asker`. If the request is for this member's status, the reply is a Survey
  // whose field `report` is only partly filled in. The caller must complete that field before sending the reply.
  [[nodiscard]] Reply on_question(base::Instant now, NodeId asker, const Question& question);
  [[nodiscard]] Answer finish(base::Instant now, StoreRead read, const Question& question);
  [[nodiscard]] static Answer finish(const LogRead& read, std::vector<core::Entry> entries);

  // Fills in the fields of `report` that this class knows. They state whether this member is damaged, what the damage
  // is and what is being done about it. They also give the progress of copying a store, and of comparing this store
  // with other members'.
  void describe(base::Instant now, Report& report) const;
  [[nodiscard]] std::vector<Event> take_events() { return std::exchange(events_, {}); }
  [[nodiscard]] const Surveys& surveys() const { return surveys_; }
  [[nodiscard]] const ComparisonFsm& comparison() const { return comparison_; }

 private:
  // A range of entries that the replica needs and cannot get from a leader.
  struct Gap {
    EntryId after;
    EntryId upto;
    bool is_committed = true;
  };

  [[nodiscard]] const core::Node& node() const { return member_.replica().node(); }
  [[nodiscard]] EntryId id_at(Index index) const;
  [[nodiscard]] Survey survey(base::Instant now, bool with_spans) const;
  [[nodiscard]] Holdings holdings(base::Instant now) const;
  [[nodiscard]] StoreState store_state() const;
  [[nodiscard]] bool is_leaderless(base::Instant now) const;
  [[nodiscard]] bool lacks_something(base::Instant now) const;
  [[nodiscard]] bool is_election_stuck(base::Instant now) const;
  [[nodiscard]] std::optional<Gap> gap(base::Instant now) const;
  [[nodiscard]] std::optional<RepairAction> fetch_entries(base::Instant now, std::optional<StoreNeed>& need);
  [[nodiscard]] Reply entries(const EntriesQuestion& question) const;
  [[nodiscard]] Answer view(base::Instant now, NodeId asker);
  [[nodiscard]] Answer checked(const Question& question, Answer answer);

  RepairOptions options_;
  const replica::MemberFsm& member_;
  const log::LogPlanner& log_;
  Policy policy_;
  std::uint64_t free_bytes_ = UINT64_MAX;
  Surveys surveys_;
  bool have_surveys_spans_ = false;
  bool asks_for_spans_ = false;  // Whether the next polling round asks the members for their ranges of intact entries.
  std::optional<base::Instant> leaderless_since_;

  // The damage of the store. It stays set until the repaired replica has caught up.
  std::optional<DamagedStore> damaged_;
  // Whether the replica's store was really opened, as opposed to being a placeholder for a store that failed to open.
  bool has_index_ = true;
  StoreRepairFsm store_;
  std::optional<EntryFetch> fetch_;
  Gap unfetched_;  // The range of missing log entries that `fetch_` has yet to deliver.
  std::optional<core::Fetched> fetched_;
  std::uint64_t fetched_in_round_ = 0;
  ComparisonFsm comparison_;
  bool has_met_restored_majority_ = false;
  // True from a call of want_proof() until the whole store has been verified against the other members' stores.
  bool wants_proof_ = false;
  // True if a hash of this store has differed from another member's since want_proof() was called. It stays true even
  // if the mismatch disappears. A compaction may have erased the bad records here, while a copy in progress still
  // includes them.
  bool is_doubted_ = false;
  Donor donor_;
  std::vector<Event> events_;
};

}  // namespace whitewater::repair
