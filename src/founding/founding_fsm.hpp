// FoundingFsm is the state machine of the bootstrap, in which empty members unanimously form one cluster, exactly once.
// Its inputs are the time, replies, requests and completed writes. It does no I/O and puts its actions into an outbox.
// Once this member belongs to a cluster, the machine only answers late requests and, on the coordinator, sends COMMIT
// to the other initial members.
//
// docs/decisions/0005 explains the bootstrap rules, which comments cite by number. BootstrapFsm
// (cluster/bootstrap_fsm.hpp) owns this class.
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
  // `options` must be valid according to refusal_of(). `meta` is the state that was read from disk. `book` and `outbox`
  // must outlive this object.
  FoundingFsm(BootstrapOptions options, BootstrapMeta meta, base::Instant now, PeerBook& book, BootstrapOutbox& outbox);

  void on_tick(base::Instant now);
  // Call this when discovery has answered for the first time or has found a new peer. It resets the backoff, so the
  // next round of HELLO requests starts soon.
  void on_new_peer(base::Instant now);
  // The next three functions return false if `exchange_id` is not a pending request of this state machine.
  bool on_reply(base::Instant now, std::uint64_t exchange_id, const BootstrapReply& reply);
  bool on_exchange_failed(base::Instant now, std::uint64_t exchange_id, std::string reason);
  bool on_reached_itself(base::Instant now, std::uint64_t exchange_id);
  // Handles a HELLO request from a peer.
  void on_hello(base::Instant now, const PeerInfo& sender);
  // Polls the peers sooner than planned. Call it when the peer at `address` has contacted this member, because that
  // peer is then probably up and can answer.
  void hasten(base::Instant now, const base::HostPort& address);
  // Handles a PREPARE, COMMIT or ABORT request. The reply is a SendReply action with the same id, which is emitted
  // either at once or after a Persist has completed.
  void on_request(base::Instant now, std::uint64_t request_id, const BootstrapRequest& request);
  void on_persisted(base::Instant now, std::uint64_t persist_id);
  // The next six functions are documented at the BootstrapFsm functions of the same names.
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
  // Returns the state that this member reports in HELLO. After the bootstrap, RollCallFsm adds information about the
  // cluster to it.
  [[nodiscard]] PeerInfo own_info() const;
  // Returns the members that the cluster had when this member bootstrapped or joined it.
  [[nodiscard]] std::vector<core::Member> first_members() const;
  [[nodiscard]] bool has_founded() const { return meta_.state == MemberState::member && !prepared_.empty(); }
  // Returns true if this member belongs to a cluster and has no COMMIT left to send to the other initial members.
  [[nodiscard]] bool is_settled() const;

  // Asserts the invariants that must hold between any two inputs.
  void check_basic() const;

 private:
  // An outgoing request that is waiting for its reply.
  struct Pending {
    enum class Kind : std::uint8_t { hello, prepare, commit, abort } kind = Kind::hello;
    base::HostPort address;
    base::NodeId node;  // The intended receiver of a PREPARE, COMMIT or ABORT.
    base::Instant deadline;
  };
  // The result of the HELLO request to one address in the current round.
  struct Answer {
    bool is_pending = false;
    bool is_self = false;  // True if the address turned out to lead to this member itself.
    std::optional<PeerInfo> info;
    std::string failure;
  };
  // A summary of the answers from one complete round of HELLO requests.
  struct Round {
    std::map<base::NodeId, PeerInfo> infos;  // The answer of each peer, excluding this member.
    // For each existing cluster, the HELLO response of one of its members.
    std::map<base::ClusterId, const PeerInfo*> clusters;
    // The clusters that answered HELLO but that this member must not join. Each has to stop serving clients in favour
    // of another cluster behind the same service.
    std::set<base::ClusterId> given_up;
    // The answers of the peers whose names differ from this member's name only in the ordinal, keyed by that ordinal.
    std::map<std::uint32_t, std::vector<const PeerInfo*>> ordinals;
    // A message for the operator. It is set if a peer is waiting for an existing cluster to add it to the Raft
    // configuration. That cluster may still be running, so this member must not bootstrap a new one.
    std::string waiting;
    // A message for the operator about conflicting member names, or empty if there are none. Names conflict if they are
    // equal, or if they come from different StatefulSets, such as "a-0" and "b-1".
    std::string conflict;
    std::string conflict_step;  // Advice on how to resolve `conflict`. It is empty if the general advice applies.
    // A message for the operator. It is set if a peer cannot bootstrap with this member, because the two differ in the
    // expected number of members, in the configured bootstrap token, or in the backup that they restored.
    std::string mismatch;
    // True if the difference between a peer's bootstrap settings and this member's may resolve by itself. For example,
    // the peer may not have read its StatefulSet's replica count yet.
    bool may_mismatch_pass = false;
  };
  // How a member knows that it has found all initial members of the cluster that it is about to bootstrap.
  enum class Basis : std::uint8_t {
    count,  // The number N of initial members is configured, and they are named NAME-0 to NAME-(N-1).
    // The initial members are given by a list of peers, or by their number and the StatefulSet's first ordinal.
    stated,
    // The initial members are simply all peers that have responded. To give slow peers a chance, the bootstrap waits
    // until that list has been stable for BootstrapOptions::infer_settle.
    seen,
  };
  // The initial members that this member would bootstrap with, based on one round of HELLO answers.
  struct Proposal {
    FounderSet set;
    // The reason why this member cannot bootstrap with `set`. It is empty if nothing prevents that.
    std::string obstacle;
    std::string next_step;
    Basis basis = Basis::count;
    bool is_for_person = false;  // True if `obstacle` will not resolve by itself, so an operator has to act.
  };
  // A record that a member of an existing cluster has contacted this member.
  struct Heard {
    std::string who;
    base::Instant at;  // The time of the most recent contact.
  };
  // The retry state of one request that the bootstrap's coordinator sends to another initial member in the two-phase
  // commit. The request is PREPARE at first, and later COMMIT.
  struct Drive {
    base::Backoff backoff;
    base::Instant retry_at;
    bool is_done = false;
    bool is_pending = false;
    std::uint32_t attempts = 0;
    std::string failure;
  };
  // The write of BootstrapMeta that is in progress, and what to do once it is durable.
  struct PendingPersist {
    std::uint64_t id = 0;
    BootstrapMeta meta;
    // The id of the peer's request that caused this write of the bootstrap state, if any. The request is acknowledged
    // once the write is durable.
    std::optional<std::uint64_t> request_id;
    // The initial members to which this member sends ABORT once `meta` is durable. Set only if this member is
    // abandoning a bootstrap that it coordinates.
    std::optional<FounderSet> aborts;
    // The members of the cluster that this member is joining. They are reported in the Join action once `meta` is
    // durable.
    std::vector<core::Member> members;
    // If this member is abandoning its bootstrap attempt, the reason to show to the operator.
    std::string reason;
  };

  // The functions from here to maybe_end_round() query this member's role and settings, handle changed settings and
  // timeouts, and schedule the rounds of HELLO requests. Most are defined in founding_fsm.cpp.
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

  // The functions from here to describe_settle_time() decide whether to bootstrap, join or wait, based on the peers'
  // responses to a round of HELLO requests. They are defined in evaluate.cpp.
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

  // These functions choose the initial members by name when their number is known (names.cpp).
  [[nodiscard]] Proposal propose(const Round& round) const;
  [[nodiscard]] Proposal propose_names(const Round& round, const std::vector<std::string>& names) const;
  [[nodiscard]] Proposal propose_listed() const;
  [[nodiscard]] Proposal propose_everybody(const Round& round) const;
  [[nodiscard]] std::optional<Proposal> propose_from_one(const Round& round) const;
  [[nodiscard]] std::uint32_t first_ordinal() const;
  [[nodiscard]] Basis basis_of(const FounderSet& set) const;
  // Returns true if a member has answered at `address` in the current round. That member may be this member itself.
  [[nodiscard]] bool has_answered(const base::HostPort& address) const;

  // These functions build the advice for the operator while the bootstrap is waiting (advice.cpp).
  [[nodiscard]] std::string step_for_silent(const std::vector<std::string>& names) const;
  [[nodiscard]] std::string step_for_first(const Round& round, const std::string& first) const;
  [[nodiscard]] static std::string step_for_address(const std::string& name, const std::string& advertise);
  [[nodiscard]] std::optional<base::HostPort> other_address_of(const Founder& founder) const;
  void report_drives();
  void report_coordinator(const Round& round, const Founder& coordinator, const std::string& who,
                          const std::string& remark);
  [[nodiscard]] std::string step_for_count(const Round& round) const;

  // These functions bootstrap a cluster without a configured member count. They also check that all members agree on
  // who the initial members are (infer.cpp).
  void evaluate_inferred(base::Instant now, const Round& round, Proposal proposal);
  [[nodiscard]] std::string obstacle_to_inferring(const Round& round) const;
  [[nodiscard]] std::string describe_disagreement(const Round& round, const FounderSet& set) const;
  [[nodiscard]] std::string refusal_of_unseen(const FounderSet& set) const;

  // These functions track members of existing clusters that contact this member before it has joined a cluster
  // (heard.cpp).
  void hear_member(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                   const std::string& advertise);
  [[nodiscard]] std::string describe_heard() const;
  void forget_heard(base::Instant now, const Round& round);

  // These functions implement the two-phase commit, for the coordinator and for the other initial members (phases.cpp).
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

  // The bootstrap options. `options_.expect`, the number of initial members, can change later, for example when the
  // StatefulSet's replica count becomes known.
  BootstrapOptions options_;
  // The number of initial members that the operator has configured. If it is 0, the number is inferred or comes from
  // on_expect_stated().
  std::uint32_t given_expect_;
  std::uint32_t replicas_ = 0;  // The StatefulSet's replica count, or 0 until it is known.
  // The ordinal of the first initial member, if the options or the StatefulSet specify it.
  std::optional<std::uint32_t> stated_first_;
  base::Instant started_;
  std::optional<std::uint32_t> ordinal_;
  BootstrapMeta meta_;
  // The cluster's initial members, decoded from `meta_`. The set is empty before the PREPARE phase of the bootstrap's
  // two-phase commit, and on a member that joined later.
  FounderSet prepared_;
  BootstrapStatus status_;
  PeerBook& book_;
  BootstrapOutbox& outbox_;

  std::map<base::ClusterId, Heard> heard_;
  std::map<std::uint64_t, Pending> pending_;
  std::map<base::HostPort, Answer> answers_;
  bool is_round_open_ = false;
  base::Instant round_started_;
  base::Instant next_round_;
  // The backoff between rounds of HELLO requests. It has no jitter, because this state machine uses no randomness.
  base::Backoff poll_;
  // The last time that an incoming connection from a peer made this member send its HELLO requests earlier than
  // planned.
  base::Instant hastened_at_;
  // A text summary of the peers' responses to the previous round of HELLO requests. If the next round's summary
  // differs, the polling backoff is reset.
  std::string last_picture_;

  // The initial members that the latest poll of the peers found, or an empty set if some were missing. The bootstrap
  // starts only after later polls have found the same members for settle_time().
  FounderSet settling_;
  base::Instant settling_since_;
  std::uint32_t settling_rounds_ = 0;
  Basis settling_basis_ = Basis::count;
  // The member_hash() of the initial members that this member has chosen. It is sent in HELLO, so that peers can check
  // that they have chosen the same members. It is 0 if the initial members are NAME-0 to NAME-(expect-1), which needs
  // no check. It is also 0 in the state `prepared`, where own_info() hashes `prepared_` instead.
  std::uint64_t observed_hash_ = 0;
  std::set<base::ClusterId> clusters_seen_;
  // The clusters that have reported in HELLO that they hold keys. Clusters of versions too old to report this are
  // included too, to be safe.
  std::set<base::ClusterId> clusters_with_data_;
  // A message for the operator. It is set if the last round of HELLO requests found a peer that is waiting to be added
  // to a cluster. This member does not bootstrap while it is set.
  std::string waiting_;
  std::uint32_t attempts_ = 0;
  std::map<base::NodeId, Drive> drives_;
  std::optional<PendingPersist> persisting_;
  // The members of the cluster that this member has joined, as reported by the peer that answered.
  std::vector<core::Member> joined_;
};

}  // namespace whitewater::founding
