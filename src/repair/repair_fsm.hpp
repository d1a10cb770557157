// RepairFsm: all that a member with a replica does about damage: it surveys the others, answers their questions, compares
// its store with theirs, and gets what it lacks. It looks at the replica and changes nothing there: its owner carries the
// actions out. Pure; the server (server/repair) and the simulator run the same one.
//
// The owner runs three loops side by side, each with one question under way: surveys, next_repair(), next_comparison().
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
  // Without a leader for so long, a member gets the entries that stand in the way of an election from any other.
  base::Duration leaderless_limit = base::seconds(1);
  std::size_t piece_bytes = piece_bytes_max;
};

struct RepairStart {
  std::optional<DamagedStore> damaged;
  std::uint64_t first_view = 0;
  PassStart comparison;
  kv::RecordId compared_upto;
  bool doubts_majority = false;  // see ComparisonFsm::doubts_majority()
};

class RepairFsm {
 public:
  // Read these entries from the log, and give what comes to finish().
  struct LogRead {
    EntriesQuestion question;
    std::size_t bytes_max = 0;
  };
  using Reply = std::variant<Answer, StoreRead, LogRead>;
  // For the owner's log and counts.
  struct Event {
    enum class Kind : std::uint8_t { found, mended } kind;
    Part part;
    std::string sentence;
  };

  // `member` and `log` outlive it.
  RepairFsm(RepairOptions options, const replica::MemberFsm& member, const log::LogPlanner& log, RepairStart start,
            base::Instant now);

  void set_policy(Policy policy) { policy_ = policy; }
  void set_pace(PaceOptions pace) { comparison_.set_pace(pace); }
  // What a new store may take.
  void set_free_bytes(std::uint64_t bytes) { free_bytes_ = bytes; }
  // Takes note of what has become of the replica. Call it often; each of the three loops does it too.
  void look(base::Instant now);
  // Before the replica's store is exchanged, by whomever.
  void on_store_gone();

  [[nodiscard]] SurveyQuestion question_for(NodeId member) const;
  void on_surveys(base::Instant now, std::map<NodeId, Survey> others);
  // For Replica::on_log_ends, after each round.
  [[nodiscard]] std::map<NodeId, EntryId> log_ends() const;
  [[nodiscard]] base::Duration survey_pause() const;
  // Its configuration may be out of date, so the next round also goes to the members that others name.
  [[nodiscard]] bool asks_beyond_configuration() const;

  [[nodiscard]] RepairAction next_repair(base::Instant now);
  [[nodiscard]] bool is_copying() const { return store_.is_busy(); }
  void on_repair_answer(MaybeAnswer answer);
  void on_backend(std::unique_ptr<kv::Backend> backend) { store_.on_backend(std::move(backend)); }

  // In place of on_backend().
  void on_no_room(base::Instant now) { store_.on_no_room(now, surveys_); }

  // After Differs the owner makes that durable, and tells the replica of the damage.
  [[nodiscard]] ComparisonFsm::Action next_comparison(base::Instant now);
  void on_comparison_answer(base::Instant now, MaybeAnswer answer) { comparison_.on_answer(now, std::move(answer)); }
  void begin_check(base::Instant now);
  // For a store that leaves this member: compares it whole, unless that has just been done.
  void want_proof(base::Instant now);
  // False: it is damaged, or has had an undecided difference since. Nothing: the comparison is under way.
  [[nodiscard]] std::optional<bool> is_proven(base::Instant now);

  // A survey's report is left to the owner.
  [[nodiscard]] Reply on_question(base::Instant now, NodeId asker, const Question& question);
  [[nodiscard]] Answer finish(base::Instant now, StoreRead read, const Question& question);
  [[nodiscard]] static Answer finish(const LogRead& read, std::vector<core::Entry> entries);

  // Fills in the condition, its sentences, the copy and the comparison.
  void describe(base::Instant now, Report& report) const;
  [[nodiscard]] std::vector<Event> take_events() { return std::exchange(events_, {}); }
  [[nodiscard]] const Surveys& surveys() const { return surveys_; }
  [[nodiscard]] const ComparisonFsm& comparison() const { return comparison_; }

 private:
  // Entries that the replica cannot get from a leader.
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
  bool asks_for_spans_ = false;  // in the round that comes next
  std::optional<base::Instant> leaderless_since_;

  std::optional<DamagedStore> damaged_;  // until the replica is whole again
  bool has_index_ = true;                // the replica's store has opened: it is no stand-in
  StoreRepairFsm store_;
  std::optional<EntryFetch> fetch_;
  Gap unfetched_;  // what is left of the gap that is being fetched
  std::optional<core::Fetched> fetched_;
  std::uint64_t fetched_in_round_ = 0;
  ComparisonFsm comparison_;
  bool has_met_restored_majority_ = false;
  bool wants_proof_ = false;  // and has not had it since
  bool is_doubted_ = false;   // a compaction may end a difference, but not in a view that was opened before
  Donor donor_;
  std::vector<Event> events_;
};

}  // namespace whitewater::repair
