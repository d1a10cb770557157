// LeaderFsm: every decision of a standby's leader: when to load, watch and poll, and each step of a promotion
// (docs/decisions/0025). All that a successor needs is in the store, so one lives for one term. Pure: the server's loop
// (loop/leader_loop.hpp) and the simulator run its errands. What the watch brings is FollowFsm's matter.
//
// It works in rounds. A round looks at the source, waits until the watch has come as far, and then copies what no watch
// carries. A promotion is one more round, between the fence and the switch:
//
//   following ─► holding ─► fenced ─► promoted          any phase ─► forced ─► promoted
//       ▲           └──────────┴─► undoing ─┐
//       └───────────────────────────────────┘
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/backoff.hpp"
#include "base/log_line.hpp"
#include "standby/errands.hpp"
#include "standby/follow_fsm.hpp"

namespace whitewater::standby {

struct LeaderOptions {
  base::ClusterId cluster;
  base::Duration poll_interval = base::seconds(1);
  base::Duration check_time = base::seconds(3);     // for which other clients are looked for
  base::Duration promote_limit = base::seconds(4);  // then it is undone, before the writes that wait time out
  base::Duration stall_limit = base::seconds(15);   // of a watch whose source has moved on
  base::Duration silence_to_force = base::seconds(3);
};

// What comes before a promotion.
struct Check {
  std::uint64_t ticket = 0;  // the operator's number for it; zero: there was none
  bool has_ended = false;
  std::vector<std::string> obstacles{};
  std::vector<std::string> other_clients{};  // the operator may accept these
};

class LeaderFsm {
 public:
  using WatchEnd = std::variant<Failure, Loss>;
  using Refusal = std::optional<std::string>;

  explicit LeaderFsm(LeaderOptions options);

  // After the last errand's on_done(). `has_room`: the store may grow.
  [[nodiscard]] Errand next(base::Instant now, const kv::Store& store, bool has_room);
  void on_done(base::Instant now, const kv::Store& store, ErrandResult result);
  void on_watch_end(base::Instant now, const WatchEnd& end);

  // The operator's orders. Each may be repeated.
  [[nodiscard]] Refusal begin_check(base::Instant now, const kv::Store& store, std::uint64_t ticket);
  // That check has just passed.
  [[nodiscard]] Refusal promote(base::Instant now, const kv::Store& store, std::uint64_t ticket, bool accepts_clients);
  [[nodiscard]] Refusal refusal_to_force(base::Instant now, const kv::Store& store) const;
  void force() { wants_force_ = true; }
  [[nodiscard]] std::string what_may_be_missing(base::Instant now, const kv::Store& store) const;

  [[nodiscard]] const Check& check() const { return check_; }
  // Why it does not follow; empty: it does.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  [[nodiscard]] const std::string& source_version() const { return source_version_; }
  [[nodiscard]] std::vector<base::LogLine> take_notices() { return std::exchange(notices_, {}); }

 private:
  enum class Purpose : std::uint8_t { poll, check_begin, check_end, promotion };
  struct Round {
    enum class Stage : std::uint8_t { looked, asks_leases, copies_leases, copies_users, ends };
    Purpose purpose = Purpose::poll;
    SourceView view;
    base::Instant drain_until;
    std::vector<kv::LeaseId> ended_leases;
    Stage stage = Stage::looked;
    bool is_drained = false;
    std::vector<LeaseTime> times{};
  };
  struct Attempt {
    std::uint32_t number = 0;
    base::Instant give_up_at{};
    bool is_fenced = false;  // as this leader has seen it
    bool is_lifted = false;
    std::string failure{};
  };
  struct CheckProgress {
    std::optional<base::Instant> observe_until{};
    kv::Revision after = 0;
    std::optional<ForwardedQuestion> question{};
    base::Instant ask_at{};
    base::Instant ended_at{};
  };
  using Step = std::optional<Errand>;

  // In leader_fsm.cpp: following.
  [[nodiscard]] Errand decide(base::Instant now, const kv::Store& store, bool has_room);
  // The invariants of every action that changes the source or the store.
  void check_errand(const Errand& errand, const kv::Store& store) const;
  [[nodiscard]] Errand begin_round(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step go_on_with_round(base::Instant now, const kv::Store& store, bool has_room);
  [[nodiscard]] Step lift_old_fence(const kv::StandbyState& state);
  [[nodiscard]] Step load(base::Instant now, const kv::Store& store, bool has_room);
  [[nodiscard]] Step drain(base::Instant now, const kv::Store& store, bool has_room);
  [[nodiscard]] Step ask_leases(const kv::Store& store);
  [[nodiscard]] Step copy_leases(const kv::Store& store) const;
  [[nodiscard]] Step copy_users(base::Instant now, const kv::Store& store);
  void on_source_answer();
  void on_view(base::Instant now, SourceView view);
  void on_users(base::Instant now, const kv::Store& store, const FetchedUsers& users);
  void on_failure(base::Instant now, const kv::Store& store, const Failure& failure);
  void set_problem(const std::string& problem);
  [[nodiscard]] std::optional<std::uint64_t> foreign_alarm() const;

  // In leader_promotion.cpp.
  [[nodiscard]] Step go_on_promoting(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step go_on_checking(base::Instant now);
  [[nodiscard]] Step end_round(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step end_promotion_round(const kv::Store& store);
  void end_check_round(base::Instant now, const kv::Store& store);
  void end_check(base::Instant now, std::string obstacle = {});
  [[nodiscard]] bool is_checking() const { return check_.ticket != 0 && !check_.has_ended; }
  [[nodiscard]] std::uint64_t own_fence() const { return fence_id(options_.cluster, attempt_.number); }

  LeaderOptions options_;
  Errand errand_;  // under way, without its commands
  bool is_settled_ = false;
  bool is_watching_ = false;
  Commands planned_;
  base::Instant retry_at_;  // after a failure
  base::Backoff backoff_;
  base::Backoff watch_backoff_;
  base::Backoff load_backoff_;
  base::Instant load_at_;
  base::Instant poll_at_;
  base::Instant thorough_at_;
  Purpose purpose_ = Purpose::poll;  // of the Look under way
  std::vector<kv::LeaseId> leases_before_look_;
  std::optional<Round> round_;
  std::string loss_;                          // why it has to load again
  std::optional<SourceUsers> fetched_users_;  // what the source showed before the last fetch
  std::string fetch_problem_;                 // lasts until the users are the same
  kv::Revision watched_from_ = 0;
  std::pair<kv::Revision, base::Instant> watch_progress_;
  std::optional<std::pair<kv::Revision, base::Instant>> last_sighting_;
  bool has_source_answered_ = false;  // a refusal is an answer too
  std::optional<base::Instant> silent_since_;
  std::string source_version_;
  std::string problem_;
  OtherClients other_clients_;
  Check check_;
  CheckProgress check_progress_;
  base::Instant promote_until_;  // of an order that is not carried out yet
  bool wants_force_ = false;
  Attempt attempt_;
  std::vector<base::LogLine> notices_;
};

}  // namespace whitewater::standby
