// FoundingFsm: how empty members become one cluster, once, by unanimity. Time, answers, requests and "that is durable
// now" come in; actions go to the outbox. Its work is over when this member belongs to a cluster: the coordinator then
// only tells the other founders, and late requests get their answers. The rules, which comments here name by number,
// and their reasons are in docs/decisions/0005. Pure; owned by BootstrapFsm (cluster/bootstrap_fsm.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "founding/bootstrap.hpp"
#include "founding/peer_book.hpp"

namespace whitewater::founding {

class FoundingFsm {
 public:
  // `options` passed refusal_of; `meta` is what the disk holds. `book` and `outbox` outlive it.
  FoundingFsm(BootstrapOptions options, BootstrapMeta meta, base::Instant now, PeerBook& book, BootstrapOutbox& outbox);

  void on_tick(base::Instant now);
  // Discovery answered for the first time, or knows a new peer: do not wait for the back-off.
  void on_new_peer(base::Instant now);
  // These three return false for an exchange that is not this machine's.
  bool on_reply(base::Instant now, std::uint64_t exchange_id, const BootstrapReply& reply);
  bool on_exchange_failed(base::Instant now, std::uint64_t exchange_id, std::string reason);
  bool on_reached_itself(base::Instant now, std::uint64_t exchange_id);
  // A peer said HELLO.
  void on_hello(base::Instant now, const PeerInfo& sender);
  // A peer that can be dialled there has contacted this member: the next round comes sooner.
  void hasten(base::Instant now, const base::HostPort& address);
  // PREPARE, COMMIT or ABORT; the answer is a SendReply with the same id, at once or after a Persist.
  void on_request(base::Instant now, std::uint64_t request_id, const BootstrapRequest& request);
  void on_persisted(base::Instant now, std::uint64_t persist_id);
  // See BootstrapFsm for the following six.
  bool on_expect_stated(base::Instant now, std::uint32_t expect);
  bool on_replicas(base::Instant now, discovery::Replicas replicas);
  bool on_expect_given(base::Instant now, std::uint32_t expect, bool single);
  bool on_token_stated(base::Instant now, const std::string& token);
  void on_restore_waived(base::Instant now);
  void on_member_heard(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                       const std::string& advertise);

  [[nodiscard]] std::optional<base::Instant> next_tick() const;
  [[nodiscard]] const BootstrapStatus& status() const { return status_; }
  [[nodiscard]] const BootstrapMeta& meta() const { return meta_; }
  [[nodiscard]] const BootstrapOptions& options() const { return options_; }
  [[nodiscard]] bool is_bootstrapping() const;
  // What this member says of itself in HELLO. A member of a cluster adds to it (RollCallFsm).
  [[nodiscard]] PeerInfo own_info() const;
  // The members of this member's cluster, as they were when it founded or joined it.
  [[nodiscard]] std::vector<core::Member> first_members() const;
  [[nodiscard]] bool has_founded() const { return meta_.state == MemberState::member && !prepared_.empty(); }
  // A member that has nothing left to tell the other founders.
  [[nodiscard]] bool is_settled() const;

  // Asserts what must hold between any two inputs.
  void check_basic() const;

 private:
  // One exchange under way.
  struct Pending {
    enum class Kind : std::uint8_t { hello, prepare, commit, abort } kind = Kind::hello;
    base::HostPort address;
    base::NodeId node;  // of prepare, commit, abort
    base::Instant deadline;
  };
  // What one address said in the current round.
  struct Answer {
    bool is_pending = false;
    bool is_self = false;  // this very member answers there
    std::optional<PeerInfo> info;
    std::string failure;
  };
  // The round's answers by node id, once it is complete.
  struct Round {
    std::map<base::NodeId, PeerInfo> infos;               // without this member
    std::map<base::ClusterId, const PeerInfo*> clusters;  // one witness each
    std::set<base::ClusterId> given_up;                   // clusters that have answered, and that another one replaces
    std::map<std::uint32_t, std::vector<const PeerInfo*>> ordinals;  // the others of this member's stem
    std::string waiting;             // a joiner waits to be added to its cluster, which may exist or be gone
    std::string conflict;            // two nodes under one ordinal, other stems
    std::string conflict_step;       // how to resolve it, where the general advice does not fit
    std::string mismatch;            // expect or token differ
    bool may_mismatch_pass = false;  // the other member may not have read its StatefulSet's number yet
  };
  // How it is known that a set holds all founders.
  enum class Basis : std::uint8_t {
    count,   // the names count from 0
    stated,  // by a list, or by the first ordinal of the StatefulSet
    seen,    // no other member is known: takes longer to settle
  };
  // The set that this member would found with, after one round.
  struct Proposal {
    FounderSet set;
    std::string obstacle;  // why it does not found with this set; empty: it would
    std::string next_step;
    Basis basis = Basis::count;
    bool is_for_person = false;  // the obstacle does not pass by itself: a person has to act
  };
  // A cluster whose member contacted this one.
  struct Heard {
    std::string who;
    base::Instant at;  // the last time
  };
  // What to do to each founder while a set is prepared (PREPARE) or just committed (COMMIT).
  struct Drive {
    base::Backoff backoff;
    base::Instant retry_at;
    bool is_done = false;
    bool is_pending = false;
    std::uint32_t attempts = 0;
    std::string failure;
  };
  // What the Persist under way is for.
  struct PendingPersist {
    std::uint64_t id = 0;
    BootstrapMeta meta;
    std::optional<std::uint64_t> request_id;  // answer it with `accepted` afterwards
    std::optional<FounderSet> aborts;         // tell its founders afterwards
    std::vector<core::Member> members;        // for Join
    std::string reason;                       // why a set was dropped
  };

  // founding_fsm.cpp: inputs and rounds
  [[nodiscard]] bool is_coordinator() const;
  [[nodiscard]] bool is_inferring() const { return options_.expect == 0; }
  [[nodiscard]] std::string own_token() const { return founding_token(options_.token, options_.origin); }
  [[nodiscard]] bool lacks_restore() const { return options_.awaits_restore && options_.origin.empty(); }
  [[nodiscard]] std::uint64_t next_attempt(base::Instant now);
  bool follow_given_expect();
  [[nodiscard]] bool is_round_due_ever() const;
  [[nodiscard]] bool may_drive() const;
  [[nodiscard]] bool may_change_terms() const;
  void search_anew(base::Instant now, std::string reason);
  void expire_exchanges(base::Instant now);
  void maybe_start_round(base::Instant now);
  void maybe_end_round(base::Instant now);

  // evaluate.cpp: what a round's answers mean
  [[nodiscard]] Round gather_round() const;
  void compare_origins(Round& round, const FounderSet& founders) const;
  void leave_out_replaced(Round& round) const;
  void remember_clusters(const Round& round);
  void gather_ordinals(Round& round) const;
  [[nodiscard]] std::string describe_silence(const std::string& name) const;
  void evaluate(base::Instant now);
  void evaluate_fresh(base::Instant now, const Round& round, Proposal proposal);
  void evaluate_counted(base::Instant now, const Round& round, Proposal proposal);
  void evaluate_single(base::Instant now);
  void evaluate_coordinator(base::Instant now, const Round& round, Proposal proposal);
  void evaluate_follower(base::Instant now, const Round& round, Proposal proposal);
  [[nodiscard]] FounderSet observed_set(const Round& round) const;
  bool has_settled(base::Instant now, FounderSet observed, Basis basis);
  [[nodiscard]] base::Duration settle_time() const;
  [[nodiscard]] std::string describe_settle_time() const;

  // names.cpp: which names found with a count
  [[nodiscard]] Proposal propose(const Round& round) const;
  [[nodiscard]] Proposal propose_names(const Round& round, const std::vector<std::string>& names) const;
  [[nodiscard]] Proposal propose_listed() const;
  [[nodiscard]] Proposal propose_everybody(const Round& round) const;
  [[nodiscard]] std::optional<Proposal> propose_from_one(const Round& round) const;
  [[nodiscard]] std::uint32_t first_ordinal() const;
  [[nodiscard]] Basis basis_of(const FounderSet& set) const;
  // A member answers there in the current round, which may be this one itself.
  [[nodiscard]] bool has_answered(const base::HostPort& address) const;

  // advice.cpp: what a person can do
  [[nodiscard]] std::string step_for_silent(const std::vector<std::string>& names) const;
  [[nodiscard]] std::string step_for_first(const Round& round, const std::string& first) const;
  [[nodiscard]] static std::string step_for_address(const std::string& name, const std::string& advertise);
  [[nodiscard]] std::optional<base::HostPort> other_address_of(const Founder& founder) const;
  void report_drives();
  void report_coordinator(const Round& round, const Founder& coordinator, const std::string& who,
                          const std::string& remark);
  [[nodiscard]] std::string step_for_count(const Round& round) const;

  // infer.cpp: founding without a count, and what each founder has to see itself
  void evaluate_inferred(base::Instant now, const Round& round, Proposal proposal);
  [[nodiscard]] std::string obstacle_to_inferring(const Round& round) const;
  [[nodiscard]] std::string describe_disagreement(const Round& round, const FounderSet& set) const;
  [[nodiscard]] std::string refusal_of_unseen(const FounderSet& set) const;

  // heard.cpp: members of a cluster that contact this one before it has joined any
  void hear_member(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                   const std::string& advertise);
  [[nodiscard]] std::string describe_heard() const;
  void forget_heard(base::Instant now, const Round& round);

  // phases.cpp: the two phases, both sides
  void prepare_own(base::Instant now, FounderSet set);
  void drive_founders(base::Instant now);
  void on_ack(base::Instant now, const Pending& pending, const Ack& ack);
  void on_drive_failed(base::Instant now, const Pending& pending, std::string reason);
  void commit_own();
  void drop_preparation(std::string reason);
  bool maybe_join(const Round& round);
  void on_prepare(std::uint64_t request_id, const Prepare& prepare);
  void on_commit(std::uint64_t request_id, const Commit& commit);
  void on_abort(std::uint64_t request_id, const Abort& abort);
  void start_drives(base::Instant now);
  void send_drive(base::Instant now, const Founder& founder, Drive& drive);
  void send_aborts(base::Instant now, const FounderSet& set);
  [[nodiscard]] bool has_right_size(const FounderSet& set) const;
  [[nodiscard]] std::string refusal_of_prepare(const Prepare& prepare) const;
  void answer(std::uint64_t request_id, bool accepted, std::string reason);
  void persist(PendingPersist pending);
  void reset_round(base::Instant now);
  void send(base::Instant now, Pending pending, BootstrapRequest request);
  void set_status(BootstrapPhase phase, std::string reason, std::string next_step = {});

  BootstrapOptions options_;                   // `expect` is the number in force
  std::uint32_t given_expect_;                 // by the options; 0: it is inferred, or follows on_expect_stated
  std::uint32_t replicas_ = 0;                 // of the StatefulSet, once it was heard
  std::optional<std::uint32_t> stated_first_;  // by the options or the StatefulSet
  base::Instant started_;
  std::optional<std::uint32_t> ordinal_;
  BootstrapMeta meta_;
  FounderSet prepared_;  // decoded from meta_; empty unless prepared or a member that founded
  BootstrapStatus status_;
  PeerBook& book_;
  BootstrapOutbox& outbox_;

  std::map<base::ClusterId, Heard> heard_;
  std::map<std::uint64_t, Pending> pending_;
  std::map<base::HostPort, Answer> answers_;
  bool is_round_open_ = false;
  base::Instant round_started_;
  base::Instant next_round_;
  base::Backoff poll_;         // without jitter, because this FSM draws nothing at random
  base::Instant hastened_at_;  // when a contact last brought the next round forward
  std::string last_picture_;   // what the last round looked like, to poll faster after a change

  FounderSet settling_;  // the set of the last complete round; empty when it was not complete
  base::Instant settling_since_;
  std::uint32_t settling_rounds_ = 0;
  Basis settling_basis_ = Basis::count;
  std::uint64_t observed_hash_ = 0;  // of the last round, while nothing is promised and names do not decide alone
  std::set<base::ClusterId> clusters_seen_;
  std::set<base::ClusterId> clusters_with_data_;  // a member of each has reported data, or is too old to report it
  std::string waiting_;                           // of the last complete round
  std::uint32_t attempts_ = 0;
  std::map<base::NodeId, Drive> drives_;
  std::optional<PendingPersist> persisting_;
  std::vector<core::Member> joined_;  // of the cluster that was joined, as the member that answered knows them
};

}  // namespace whitewater::founding
