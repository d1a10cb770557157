// A standby is a cluster that replicates another cluster, its source, until a promotion makes it take over. LeaderFsm
// makes every decision of a standby's leader: when to load a snapshot, watch and poll the source, and each step of a
// promotion (docs/decisions/0025). An instance lives for one term, because the store holds everything that the next
// leader needs. It does no I/O: the server's loop (loop/leader_loop.hpp) and the simulator run its actions. FollowFsm
// handles the events of the watch, and GuardFsm handles the time after a promotion.
//
// The leader works in rounds. A round polls the source, waits until the watch has reached the source's revision, and
// then copies what a watch does not carry, such as leases and users. A promotion first fences the source, which means
// that it raises the CORRUPT alarm there to stop all writes. It then runs one more round and switches over. The phases
// are:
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
  // The minimum time for which a standby looks for clients that still use its source cluster directly, before it may be
  // promoted.
  base::Duration check_time = base::seconds(3);
  // An attempt to promote the standby is rolled back if it takes longer than this. Client writes are held during the
  // attempt, and must resume before they time out.
  base::Duration promote_limit = base::seconds(4);
  // How long the standby's replication watch may deliver nothing although the source cluster has newer revisions. After
  // that, the standby loads a snapshot again.
  base::Duration stall_limit = base::seconds(15);
};

class LeaderFsm {
 public:
  using WatchEnd = std::variant<Failure, Loss>;

  // A standby's leader tracks the clients that still write directly to the source cluster that the standby replicates.
  // `earlier` holds what the previous leader knew about those clients.
  LeaderFsm(LeaderOptions options, base::Instant now, const status::SourceWriters& earlier);
  LeaderFsm(const LeaderFsm&) = delete;
  LeaderFsm& operator=(const LeaderFsm&) = delete;

  // Returns the next action to run. Call it only after on_done() for the previous action. `has_room` is true if the
  // store has space to grow.
  [[nodiscard]] Action next(base::Instant now, const kv::Store& store, bool has_room);
  void on_done(base::Instant now, const kv::Store& store, ActionResult result);
  // Records changes that were replicated from the source cluster, in order to detect clients that write there directly.
  // Call it before the changes are passed to FollowFsm.
  void on_changes(base::Instant now, std::span<const kv::Change> changes);
  void on_watch_end(base::Instant now, const WatchEnd& end);

  // Returns the next background query to run, if any. Call it after each query's result, and periodically while no
  // query is due.
  [[nodiscard]] Inquiry next_inquiry(base::Instant now, const kv::Store& store);
  // Records which members of the standby can reach the cluster that it replicates. If this leader cannot but other
  // members can, returns those members as candidates for a leadership transfer. Otherwise returns an empty set.
  [[nodiscard]] std::set<base::NodeId> on_survey(base::Instant now, Survey survey);
  void on_scrape(Scrape scrape);
  void on_audit(base::Instant now, const Audit& audit);

  // Handles an operator's request. Every request may be retried safely.
  [[nodiscard]] status::StandbyLeader on_order(base::Instant now, const kv::Store& store,
                                               const status::StandbyOrder& order);
  // Returns whether an expired lease may be revoked now (see replica::MayEnd). Call it only if guards_source() is true.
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
    // Whether this leader itself has confirmed that the standby's source cluster refuses writes.
    bool is_fenced = false;
    bool is_lifted = false;
    std::string failure{};
  };
  // The state of the check that precedes a promotion.
  struct Check {
    // The operator's request that started this pre-promotion check. `order.ticket`, the request's id, is zero if there
    // has been no check.
    status::StandbyOrder order{};
    base::Instant began_at{};
    // The time at which the check first polled the standby's source cluster. The wait for clients to leave that cluster
    // is measured from this time.
    std::optional<base::Instant> observed_from{};
    base::Instant waits_until{};
    // Whether this pre-promotion check has finished querying the remaining time of every lease for the second time. A
    // lease whose expiry has moved between the two queries was renewed by a client.
    bool has_swept = false;
    bool is_audited = false;
    bool has_ended = false;
    base::Instant ended_at{};
    std::vector<std::string> obstacles{};
    // Descriptions of the clients that bypass the standby and still use its source cluster. The operator may choose to
    // let the standby take over despite them.
    std::vector<std::string> other_clients{};
    std::vector<std::string> caveats{};
  };
  using Step = std::optional<Action>;
  using Refusal = std::optional<std::string>;

  // The functions that replicate the source cluster's keys, leases and users into the standby. They are defined in
  // leader_fsm.cpp.
  [[nodiscard]] Action decide(base::Instant now, const kv::Store& store, bool has_room);
  // Asserts the invariants that must hold before `action` changes the standby's store or the standby's source cluster.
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

  // The functions that check whether the standby can safely take over from its source cluster. They are defined in
  // leader_check.cpp.
  [[nodiscard]] Refusal begin_check(base::Instant now, const kv::Store& store, const status::StandbyOrder& order);
  void end_check_round(base::Instant now, const kv::Store& store);
  void end_check(base::Instant now, std::string obstacle = {});
  [[nodiscard]] bool is_checking() const { return check_.order.ticket != 0 && !check_.has_ended; }
  [[nodiscard]] bool counts_clients(base::Instant now, const kv::StandbyState& state) const;

  // The functions that make the standby take over from its source cluster, or roll that attempt back. They are defined
  // in leader_promotion.cpp.
  [[nodiscard]] static Refusal refusal_to_promote(const kv::StandbyState& state);
  [[nodiscard]] Refusal promote(base::Instant now, const kv::Store& store, const status::StandbyOrder& order);
  [[nodiscard]] ForceVerdict judge_force(base::Instant now, const kv::Store& store, bool is_confirmed);
  [[nodiscard]] std::string what_may_be_missing(base::Instant now, const kv::Store& store) const;
  [[nodiscard]] Step go_on_promoting(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step end_round(base::Instant now, const kv::Store& store);
  [[nodiscard]] Step end_promotion_round(const kv::Store& store);
  [[nodiscard]] std::uint64_t own_fence() const { return fence_id(options_.cluster, attempt_.number); }

  LeaderOptions options_;
  Action action_;  // The action in progress. For a Propose, the commands are left out.
  base::Instant action_at_;
  bool is_settled_ = false;
  bool is_watching_ = false;
  Commands planned_;
  base::Instant retry_at_;  // The earliest time for a retry after a failure.
  base::Backoff backoff_;
  base::Backoff watch_backoff_;
  base::Backoff load_backoff_;
  base::Instant load_at_;
  base::Instant poll_at_;
  base::Instant thorough_at_;
  Purpose purpose_ = Purpose::poll;  // The purpose of the action::Look that is in progress.
  std::vector<kv::LeaseId> leases_before_look_;
  std::optional<Round> round_;
  std::string loss_;  // Why the standby has to load a snapshot again. It is empty if no reload is needed.
  // What the source cluster's Auth API reported just before the standby last copied the users and roles. Copying them
  // needs a snapshot download, so the standby skips it while the API's response stays the same.
  std::optional<SourceUsers> fetched_users_;
  // Why copying users from the cluster that the standby replicates has failed. It stays set until both clusters have
  // the same users.
  std::string fetch_problem_;
  kv::Revision watched_from_ = 0;
  std::pair<kv::RecordId, base::Instant> watch_progress_;
  std::optional<std::pair<kv::Revision, base::Instant>> last_sighting_;
  // Set if the standby's source cluster had a CORRUPT alarm when it was last polled. The value is the member id under
  // which etcd lists the alarm. The CORRUPT alarms with which this standby itself makes the source read-only do not
  // count.
  std::optional<std::uint64_t> alarm_;
  // Whether the last poll suggested that the cluster which the standby replicates was restored from a backup.
  bool seems_restored_ = false;
  std::string source_version_;
  std::string problem_;
  std::vector<base::LogLine> notices_;
  SourceContact contact_;
  Census census_;
  GuardFsm guard_{options_.cluster, census_.holders, notices_};
  base::Instant inquired_at_;
  base::Instant scraped_at_;
  // Whether the standby's replication watch was open when the scrape of the source cluster's metrics began. If so, one
  // of the watchers in those metrics is not a client.
  bool had_own_watch_ = false;
  std::uint64_t audited_ticket_ = 0;
  Check check_;
  // The deadline for starting a promotion that the operator has requested. It is zero if no request is pending.
  base::Instant promote_until_;
  base::Instant force_until_;
  // Whether the operator, in the pending request to force this standby's promotion, has asserted that the source
  // cluster is stopped.
  bool is_force_confirmed_ = false;
  Attempt attempt_;
};

}  // namespace whitewater::standby
