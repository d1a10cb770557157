// ComparisonFsm verifies that this member's store equals those of the other members (docs/decisions/0022). It
// continuously compares hashes of the recently applied entries, and it compares every range of records in periodic
// passes. One other member that agrees is enough. If a member disagrees, all members are asked, and a majority decides
// which store differs. Without a majority, the members are in dispute.
//
// Each member judges only its own store. RepairFsm owns this class, which does no I/O.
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
  // How often this member compares the hash of its recently applied entries with another member's. A hash mismatch that
  // no majority has settled is rechecked at the same interval.
  base::Duration interval = base::seconds(1);
  // The grace period before a hash mismatch between members' stores is reported as a dispute. It gives lagging members
  // time to supply their hashes, which may produce a majority for one side.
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

  // A comparison of the whole store with other members continues across restarts. `start` is its saved progress, and
  // `position` is the id of the last record that it had checked.
  ComparisonFsm(ComparisonOptions options, base::Instant now, const PassStart& start, kv::RecordId position);

  void set_pace(PaceOptions pace) { pass_.set_options(pace); }
  [[nodiscard]] Action next(base::Instant now, const Surveys& surveys);
  void on_answer(base::Instant now, MaybeAnswer answer);
  // Call this when another member's hash of `subject`, a range of records or applied entries, differs from this
  // member's. It schedules a check that asks all members for their hashes, to find out whose store is wrong.
  void suspect(const Subject& subject) { suspicion_ = subject; }
  // Starts to compare all records of the store with other members, from the beginning and without a rate limit.
  void hurry(base::Instant now, const Survey& own);
  // Starts to compare all records of the store with other members, without a rate limit. It does nothing if such a
  // comparison is running or has recently finished, or if a hash mismatch is still unresolved.
  void want_proof(base::Instant now, const Survey& own);
  // Reports that most members were restored from older disks, so the majority's data may be wrong. After this call, a
  // difference from the majority no longer makes this member replace its store. The normal rule returns once all of
  // this member's records have been found to match another member's.
  void doubt_majority(base::Instant now, const Survey& own);
  // Sets whether any member's log has diverged from this member's committed history. If so, the majority may be wrong.
  // A difference between this member's store and the majority's is then only reported, and the store is not replaced.
  void set_has_forks(bool has_forks) { has_forks_ = has_forks; }
  // Discards all comparison results. Call it when the store is damaged or replaced.
  void forget_store();

  [[nodiscard]] Proof proof(base::Instant now) const;
  // Returns a sentence that describes where this member's store differs from another member's, if no majority has
  // decided within `patience` which one is right. Otherwise returns an empty string.
  [[nodiscard]] std::string dispute(base::Instant now) const;
  [[nodiscard]] bool has_open_difference() const { return !differences_.empty(); }
  // Returns whether doubt_majority() is still in effect. The owner persists this flag, so that it survives a restart.
  [[nodiscard]] bool doubts_majority() const { return doubts_majority_; }
  [[nodiscard]] const Pass& pass() const { return pass_; }
  [[nodiscard]] kv::RecordId position() const { return position_; }
  [[nodiscard]] bool was_last_pass_partial() const { return was_last_partial_; }

 private:
  enum class Purpose : std::uint8_t { pass, applied, difference };
  // The comparison of one range of records or applied entries (`subject`). This member hashes the range first, and then
  // asks the other members for their hashes.
  struct Trial {
    Purpose purpose;
    Subject subject;
    std::vector<NodeId> unasked;  // The members that have not been asked yet. The last element is asked next.
    bool asks_all = false;
    std::uint64_t pass_number = 0;
    std::uint64_t read_bytes = 0;
    std::map<NodeId, std::uint64_t> hashes{};
    std::set<NodeId> without{};  // The members that can never hash `subject`, because they no longer have the data.
  };
  // A range of records or applied entries for which other members have a different hash than this member, while no
  // majority has decided which hash is right.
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
  std::size_t turn_ = 0;  // A counter that rotates which member is asked first, to spread the requests.
  std::optional<Subject> suspicion_;
  // The unresolved hash mismatches between this member and others. The map is keyed by Subject::index(). So it holds at
  // most one mismatch in stored records, and one in applied entries.
  std::map<std::size_t, Difference> differences_;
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
