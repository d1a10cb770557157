// ComparisonFsm: proves that this member's store equals the others' (docs/decisions/0022). It compares hashes of what was
// applied all the time, and of every range of records in passes. One other member that agrees is enough. If one does not,
// all are asked: a majority decides who differs, and without one the members are in dispute. Each member judges only
// itself. Pure; owned by RepairFsm.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "repair/pass.hpp"
#include "repair/surveys.hpp"

namespace whitewater::repair {

struct ComparisonOptions {
  PaceOptions pace;
  base::Duration interval = base::seconds(1);  // between two looks at what was applied, or at an open difference
  // A member that is a moment behind cannot answer. So a difference without a majority is a dispute only after this.
  base::Duration patience = base::seconds(5);
  base::Duration proof_age_max = base::seconds(60);
  std::uint32_t range_bytes = 256UL << 10;
};

class ComparisonFsm {
 public:
  struct WaitUntil {
    base::Instant time;
  };
  struct Differs {
    std::string sentence;
  };
  using Action = std::variant<Ask, WaitUntil, Differs>;

  // `position`: where the pass of `start` has got to.
  ComparisonFsm(ComparisonOptions options, base::Instant now, const PassStart& start, kv::RecordId position);

  void set_pace(PaceOptions pace) { pass_.set_options(pace); }
  [[nodiscard]] Action next(base::Instant now, const Surveys& surveys);
  void on_answer(base::Instant now, MaybeAnswer answer);
  // Another member has another hash.
  void suspect(const Subject& subject) { suspicion_ = subject; }
  // Begins a pass at full speed.
  void hurry(base::Instant now, const Survey& own);
  // The same, unless proof() has an answer or will have one.
  void want_proof(base::Instant now, const Survey& own);
  // A majority has gone back to older disks, so this member may be the only one that is right. Until a whole pass has found
  // no difference, a majority that disagrees with this member leads to a dispute, and not to a repair.
  void doubt_majority(base::Instant now, const Survey& own);
  // The same holds while some member is known to hold another history.
  void set_has_forks(bool has_forks) { has_forks_ = has_forks; }
  // The store is damaged or replaced, and nothing that was found of it counts any more.
  void forget_store();

  [[nodiscard]] Proof proof(base::Instant now) const;
  // What this member and others disagree about, while no majority decides; else empty.
  [[nodiscard]] std::string dispute(base::Instant now) const;
  [[nodiscard]] bool has_open_difference() const { return !differences_.empty(); }
  // The owner stores this flag, so that it survives a restart.
  [[nodiscard]] bool doubts_majority() const { return doubts_majority_; }
  [[nodiscard]] const Pass& pass() const { return pass_; }
  [[nodiscard]] kv::RecordId position() const { return position_; }
  [[nodiscard]] bool was_last_pass_partial() const { return was_last_partial_; }

 private:
  enum class Purpose : std::uint8_t { pass, applied, difference };
  // One subject: the own hash first, then those of others.
  struct Trial {
    Purpose purpose;
    Subject subject;
    std::vector<NodeId> unasked;  // the next one is the last
    bool asks_all = false;
    std::uint64_t pass_number = 0;
    std::uint64_t read_bytes = 0;
    std::map<NodeId, std::uint64_t> hashes{};
    std::set<NodeId> without{};  // they will never have an answer
  };
  // One that no majority has decided.
  struct Difference {
    Subject subject;
    std::set<NodeId> opponents;
    std::string sentence;
    base::Instant since;
  };

  [[nodiscard]] bool begin_trial(base::Instant now, const Surveys& surveys);
  void begin(Purpose purpose, Subject subject, const Surveys& surveys);
  [[nodiscard]] bool begin_applied(const Surveys& surveys);
  [[nodiscard]] bool begin_range(base::Instant now, const Surveys& surveys);
  [[nodiscard]] std::optional<Differs> judge(base::Instant now, const Surveys& surveys, const Trial& trial);
  void close_difference(base::Instant now, std::size_t kind, const Survey& own);
  void move_on(base::Instant now, const Trial& trial);
  void start_over(const Survey& own);
  void end_pass(base::Instant now);

  ComparisonOptions options_;
  NodeId self_;
  std::optional<Trial> trial_;
  std::size_t turn_ = 0;  // spreads the questions over the members
  std::optional<Subject> suspicion_;
  std::map<std::size_t, Difference> differences_;  // one for each kind of subject
  std::vector<Subject> retries_;
  base::Instant next_look_;
  std::map<NodeId, Index> compared_upto_;

  Pass pass_;
  kv::RecordId position_;
  kv::RecordId pass_end_;
  std::optional<base::Instant> unanswered_since_;
  base::Instant ask_again_at_;
  std::optional<std::uint64_t> hurried_in_round_;
  bool doubts_majority_ = false;
  bool has_forks_ = false;
  bool is_partial_ = false;
  bool was_last_partial_ = false;
  std::optional<base::Instant> proven_at_;
};

}  // namespace whitewater::repair
