// LeaderFsm: every decision of a standby's leader: when to load, watch and poll, and each step of a promotion
// (docs/decisions/0025). All that a successor needs is in the store, so one lives for one term. Pure: the server's loop
// (loop/leader_loop.hpp) and the simulator run its actions. What the watch brings is FollowFsm's matter, and what
// comes after a promotion is GuardFsm's.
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
#include "standby/census/census.hpp"
#include "standby/follow_fsm.hpp"
#include "standby/guard_fsm.hpp"
#include "standby/source_contact.hpp"

namespace whitewater::standby {

struct LeaderOptions {
  base::ClusterId cluster;
  base::Duration poll_interval = base::seconds(1);
  base::Duration check_time = base::seconds(3);     // for which other clients are looked for, at least
  base::Duration promote_limit = base::seconds(4);  // then it is undone, before the writes that wait time out
  base::Duration stall_limit = base::seconds(15);   // of a watch whose source has moved on
};

class LeaderFsm {
 public:
  using WatchEnd = std::variant<Failure, Loss>;

  // `earlier` is what the last leader has told this member.
  LeaderFsm(LeaderOptions options, base::Instant now, const status::SourceWriters& earlier);
  LeaderFsm(const LeaderFsm&) = delete;
  LeaderFsm& operator=(const LeaderFsm&) = delete;

  // After the last action's on_done(). `has_room`: the store may grow.
  [[nodiscard]] Action next(base::Instant now, const kv::Store& store, bool has_room);
  void on_done(base::Instant now, const kv::Store& store, ActionResult result);
  // What the watch brings, before FollowFsm gets it.
  void on_changes(base::Instant now, std::span<const kv::Change> changes);
  void on_watch_end(base::Instant now, const WatchEnd& end);

  // After the last inquiry's result, and from time to time while there is none.
  [[nodiscard]] Inquiry next_inquiry(base::Instant now, const kv::Store& store);
  // Returns the members of which one is to lead instead.
  [[nodiscard]] std::set<base::NodeId> on_survey(base::Instant now, Survey survey);
  void on_scrape(Scrape scrape);
  void on_audit(base::Instant now, const Audit& audit);

  // Each order may be repeated.
  [[nodiscard]] status::StandbyLeader on_order(base::Instant now, const kv::Store& store,
                                               const status::StandbyOrder& order);
  // See replica::MayEnd. The cluster guards its source.
  [[nodiscard]] bool may_end(base::Instant now, const kv::Store& store, kv::LeaseId lease, bool is_inherited) {
    return guard_.may_end(now, store, lease, is_inherited);
  }
  [[nodiscard]] std::vector<base::LogLine> take_notices() { return std::exchange(notices_, {}); }

 private:
  enum class Purpose : std::uint8_t { poll, check_begin, check_end, promotion };
  struct Round {
    enum class Stage : std::uint8_t {
      looked,
      chooses_leases,
      asks_leases,
      copies_leases,
      copies_users,
      asks_members,
      ends
    };
    Purpose purpose = Purpose::poll;
    SourceView view;
    base::Instant drain_until;
    std::vector<kv::LeaseId> ended_leases;
    Stage stage = Stage::looked;
    bool is_drained = false;
    std::vector<kv::LeaseId> to_ask{};
    std::vector<kv::Lease> new_leases{};
    bool has_asked_about_writes = false;
  };
  struct Attempt {
    std::uint32_t number = 0;
    base::Instant give_up_at{};
    bool is_fenced = false;  // as this leader has seen it
    bool is_lifted = false;
    std::string failure{};
  };
  // What comes before a promotion.
  struct Check {
    status::StandbyOrder order{};  // without a ticket: there was none
    base::Instant began_at{};
    std::optional<base::Instant> observed_from{};  // the end of its first round
    base::Instant waits_until{};
    bool has_swept = false;  // a round has sampled every lease
    bool is_audited = false;
    bool has_ended = false;
    base::Instant ended_at{};
    std::vector<std::string> obstacles{};
    std::vector<std::string> other_clients{};  // the operator may accept these
    std::vector<std::string> caveats{};
  };
  using Step = std::optional<Action>;
  using Refusal = std::optional<std::string>;

  // In leader_fsm.cpp: following.
  [[nodiscard]] Action decide(base::Instant now, const kv::Store& store, bool has_room);
  // The invariants of every action that changes the source or the store.
  void check_action(const Action& action, const kv::Store& store) const;
  [[nodiscard]] Action begin_round(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step go_on_with_round(base::Instant now, const kv::Store& store, bool has_room);
  [[nodiscard]] Step lift_old_fence(const kv::StandbyState& state);
  [[nodiscard]] Step load(base::Instant now, const kv::Store& store, bool has_room);
  [[nodiscard]] Step drain(base::Instant now, const kv::Store& store, bool has_room);
  void choose_leases(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step copy_leases(const kv::Store& store) const;
  [[nodiscard]] Step copy_users(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step ask_members(base::Instant now, const kv::Store& store);
  void on_view(base::Instant now, SourceView view);
  void on_times(const kv::Store& store, std::span<const LeaseTime> times);
  void on_users(base::Instant now, const kv::Store& store, const FetchedUsers& users);
  void on_failure(base::Instant now, const kv::Store& store, const Failure& failure);
  void set_problem(const std::string& problem);

  // In leader_check.cpp.
  [[nodiscard]] Refusal begin_check(base::Instant now, const kv::Store& store, const status::StandbyOrder& order);
  void end_check_round(base::Instant now, const kv::Store& store);
  void end_check(base::Instant now, std::string obstacle = {});
  [[nodiscard]] bool is_checking() const { return check_.order.ticket != 0 && !check_.has_ended; }
  [[nodiscard]] bool counts_clients(base::Instant now, const kv::StandbyState& state) const;

  // In leader_promotion.cpp.
  [[nodiscard]] static Refusal refusal_to_promote(const kv::StandbyState& state);
  [[nodiscard]] Refusal promote(base::Instant now, const kv::Store& store, const status::StandbyOrder& order);
  [[nodiscard]] ForceVerdict judge_force(base::Instant now, const kv::Store& store, bool is_confirmed);
  [[nodiscard]] std::string what_may_be_missing(base::Instant now, const kv::Store& store) const;
  [[nodiscard]] Step go_on_promoting(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step end_round(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step end_promotion_round(const kv::Store& store);
  [[nodiscard]] std::uint64_t own_fence() const { return fence_id(options_.cluster, attempt_.number); }

  LeaderOptions options_;
  Action action_;  // under way, without its commands
  base::Instant action_at_;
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
  std::pair<kv::RecordId, base::Instant> watch_progress_;
  std::optional<std::pair<kv::Revision, base::Instant>> last_sighting_;
  std::optional<std::uint64_t> alarm_;  // CORRUPT at the last look, and not this standby's
  bool seems_restored_ = false;         // by the last look
  std::string source_version_;
  std::string problem_;
  std::vector<base::LogLine> notices_;
  SourceContact contact_;
  Census census_;
  GuardFsm guard_{options_.cluster, census_.holders, notices_};
  base::Instant inquired_at_;
  base::Instant scraped_at_;
  bool had_own_watch_ = false;  // when the inquiry began
  std::uint64_t audited_ticket_ = 0;
  Check check_;
  base::Instant promote_until_;  // of an order that is not carried out yet
  base::Instant force_until_;
  bool is_force_confirmed_ = false;  // StandbyOrder::is_source_stopped of that order
  Attempt attempt_;
};

}  // namespace whitewater::standby
