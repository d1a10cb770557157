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
  // The time between two comparisons of the applied entries, and between two retries of an unresolved difference.
  base::Duration interval = base::seconds(1);
  // How long a difference may go without a majority before it counts as a dispute. The delay is needed because a member
  // that lags slightly cannot answer yet.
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

  // `position` is the record up to which the unfinished pass in `start` has compared the store.
  ComparisonFsm(ComparisonOptions options, base::Instant now, const PassStart& start, kv::RecordId position);

  void set_pace(PaceOptions pace) { pass_.set_options(pace); }
  [[nodiscard]] Action next(base::Instant now, const Surveys& surveys);
  void on_answer(base::Instant now, MaybeAnswer answer);
  // Schedules a comparison of `subject` with all members, because another member has reported a different hash for it.
  void suspect(const Subject& subject) { suspicion_ = subject; }
  // Starts a new pass over the whole store, without a rate limit.
  void hurry(base::Instant now, const Survey& own);
  // Starts a pass like hurry(), unless a recent pass has verified the store, an unthrottled pass is already running, or
  // a difference is unresolved.
  void want_proof(base::Instant now, const Survey& own);
  // Reports that a majority was restored from older disks, so this member may be the only one with the correct data.
  // Until a complete pass finds no difference, a majority that disagrees with this member causes a dispute instead of a
  // repair.
  void doubt_majority(base::Instant now, const Survey& own);
  // Sets whether some member is known to have a diverged history. While one has, a majority that disagrees with this
  // member causes a dispute instead of a repair.
  void set_has_forks(bool has_forks) { has_forks_ = has_forks; }
  // Discards all comparison results. Call it when the store is damaged or replaced.
  void forget_store();

  [[nodiscard]] Proof proof(base::Instant now) const;
  // Returns a description of a difference from other members that no majority has resolved, or an empty string if there
  // is none.
  [[nodiscard]] std::string dispute(base::Instant now) const;
  [[nodiscard]] bool has_open_difference() const { return !differences_.empty(); }
  // Returns whether doubt_majority() is still in effect. The owner persists this flag, so that it survives a restart.
  [[nodiscard]] bool doubts_majority() const { return doubts_majority_; }
  [[nodiscard]] const Pass& pass() const { return pass_; }
  [[nodiscard]] kv::RecordId position() const { return position_; }
  [[nodiscard]] bool was_last_pass_partial() const { return was_last_partial_; }

 private:
  enum class Purpose : std::uint8_t { pass, applied, difference };
  // The comparison of one subject. This member's hash is computed first, and then the other members are asked for
  // theirs.
  struct Trial {
    Purpose purpose;
    Subject subject;
    std::vector<NodeId> unasked;  // The members that have not been asked yet. The last element is asked next.
    bool asks_all = false;
    std::uint64_t pass_number = 0;
    std::uint64_t read_bytes = 0;
    std::map<NodeId, std::uint64_t> hashes{};
    std::set<NodeId> without{};  // The members that will never be able to compute this hash.
  };
  // A difference between members that no majority has resolved.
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
  // The unresolved differences, with at most one for each kind of subject. The key is Subject::index().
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
