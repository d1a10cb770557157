// Node: one member's Raft state machine. Pure: every input is a value (time, message, proposal, durable completion),
// every effect is in the Output that `take_output` returns. Owned by replica::Replica on the replica's thread; the
// simulator runs the same code. It does not store, send, apply or wait.
//
// The contract of Output, in order:
//   1. `persist` goes to the log; when it is on stable storage the owner calls on_persisted(token), in the order of the
//      tokens.
//   2. `messages` may leave at once, also before the write (a leader's appends travel while its own disk writes).
//   3. `after_persist` leaves only when everything handed to the log so far is durable: votes and acknowledgements.
//   4. `committed` is applied in order, exactly once.
// Sources: Ongaro's thesis, sections named at each function; PreVote §9.6; CheckQuorum §6.2; ReadIndex §6.4.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/rng.hpp"
#include "base/time.hpp"
#include "core/acknowledged.hpp"
#include "core/log_ends.hpp"
#include "core/log_view.hpp"
#include "core/messages.hpp"
#include "core/progress.hpp"
#include "core/quorum.hpp"
#include "core/read_index.hpp"

namespace whitewater::core {

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };
[[nodiscard]] std::string describe(Role role);

struct NodeOptions {
  NodeId id;
  base::Duration election_timeout = base::milliseconds(1000);  // T: a follower waits between T and 1.5 T
  base::Duration heartbeat_interval = base::milliseconds(100);
  WindowLimits window;
  std::size_t append_bytes_max = 256UL << 10;  // payload of one append message; one larger entry may exceed it
  std::size_t cache_bytes_max = 64UL << 20;    // entries kept in memory for followers and apply
  // A leader refuses proposals while this many bytes are uncommitted, or as many committed ones are not on its own
  // disk.
  std::size_t uncommitted_bytes_max = 64UL << 20;
  std::size_t apply_entries_max = 1024;  // entries of one Output::committed
  // A learner may get a vote when it lacks at most this many entries: about a second of appends.
  std::uint64_t promotion_lag_entries_max = 4096;
  // Reads that trust the clocks instead of asking a quorum (thesis §6.4.1). All members of a cluster must agree on it:
  // each promises to vote for nobody within an election time-out of having heard its leader, restarts included.
  bool lease_reads = false;
  // By how much two members' clocks may drift apart, in parts of 1000, while a lease is trusted.
  std::uint32_t lease_drift_permille = 100;
  // While its own disk and a follower are both busy, a leader gathers up to so many bytes for that follower's next append.
  // The follower could not write them any earlier. Zero: entries leave at once.
  std::size_t gathered_bytes_max = 0;
  // While writes follow each other within this time, the commit index travels with the next entries, and in a message of
  // its own only after this time. After a large batch it is up to four times as long. A follower whose clients wait for
  // the index is told at once. Zero: every follower is.
  base::Duration commit_notice_delay{0};
  // While rounds of reads follow each other within this time, a round goes to the majority that has confirmed the last
  // one, and to the others only after this time. Zero: every round goes to all.
  base::Duration read_round_patience{0};
  // This long after the last one, an append may leave although the window is full, and a round of reads although one is
  // under way. So a long round trip makes no request wait for an earlier one. Zero: neither may.
  base::Duration pipeline_interval{0};
};

// In HardState::vote: the member may have forgotten a vote in this term, and gives none.
inline constexpr NodeId abstention{UINT64_MAX};

// Appends to one follower, or rounds of reads, that pipeline_interval lets be under way.
inline constexpr std::size_t pipelined_max = 512;

struct NodeStart {
  HardState hard_state;
  LogStart log;
  Index applied;                // of the state machine; committed by definition
  Configuration configuration;  // in force at `applied`; later configuration entries are found in the log
  base::Instant now;
  std::uint64_t rng_seed = 0;
  // When the first campaign begins, if not after an election time-out: its pre-vote disturbs no live leader. A member
  // that is alone campaigns at once.
  std::optional<base::Duration> first_election_delay;
  // The newest term that other members have told this one since its start. It does not vote in terms up to there: if
  // its disk is older than it was, it may have forgotten a vote.
  Term known_term{};
  std::vector<Acknowledged> acknowledged{};  // by each member, as far as this one knew before the restart
  std::optional<MissingEntry> missing{};     // as missing() was before the restart
  // Set if the store is damaged. `applied` is then any entry that is known to be committed, and `configuration` is the one
  // at this earlier index; it may be empty.
  std::optional<Index> damaged_at{};
  Lineage lineage{};  // see lineage_of(); without spans it is made from the log alone
};

// The point at which another member's log diverges from this member's log (docs/decisions/0011).
struct Fork {
  Index index;          // the first entry that is known to differ
  Term seen_in_term{};  // set if an append of this term has shown the fork, and not the member's lineage
};

// What the own log still takes.
struct LogRoom {
  std::uint64_t bytes = ample_room_bytes;  // until it is full
  std::uint64_t reserve_bytes = 0;         // of a leader's commands, once it is full
};

// Entries that a member without a leader has fetched from another one.
struct Fetched {
  EntryId prev;
  std::vector<Entry> entries;
  // The end of the log that they belong to, unless they are known to be committed.
  std::optional<EntryId> uncommitted_end{};
};

// The last entry that a snapshot covers, and the configuration in force there.
struct SnapshotPoint {
  Index index;
  Term term;
  Configuration configuration;
};

struct Persist {
  std::uint64_t token = 0;  // grows by one
  std::optional<HardState> hard_state;
  // The log begins anew after this entry, before `entries`: a snapshot, already durable, has replaced it.
  std::optional<TermRun> reset;
  std::vector<Entry> entries;  // contiguous; replaces anything from its first index on
};

// Entries that memory no longer holds, for a follower or for this member's own mended store. Answer with on_log_read.
struct LogRead {
  NodeId peer;
  Index first;
  std::size_t bytes_max = 0;
};

struct ReadResult {
  std::uint64_t tag = 0;
  std::optional<Index> index;  // nothing: refused (leader changed or unknown); a new read must be started
  // Of the leader that has confirmed it. `index` may never be committed: an applied entry of a later term serves as well.
  Term term{};
};

// A proposal of this member that the leader did not append, so proposing it again cannot apply it twice.
struct RejectedProposal {
  RequestId request;
  base::Errc reason = base::Errc::not_leader;
};

// A follower needs entries that the log has released. Send it a snapshot newer than `after`, then call
// on_snapshot_sent.
struct SnapshotWanted {
  NodeId peer;
  Index after;
};

struct Output {
  std::optional<Persist> persist;
  std::vector<Message> messages;
  std::vector<Message> after_persist;
  std::vector<Entry> committed;
  std::vector<ReadResult> reads;
  std::vector<RejectedProposal> rejected;
  std::vector<LogRead> log_reads;
  std::vector<SnapshotWanted> snapshots;  // one each time that a follower falls behind

  [[nodiscard]] bool empty() const;
};

class Node {
 public:
  Node(NodeOptions options, NodeStart start);

  // Inputs. `now` never goes backwards.
  void on_tick(base::Instant now);
  void on_message(base::Instant now, Message message);
  void on_persisted(base::Instant now, std::uint64_t token);
  // Leader: appends the proposal. Follower: sends it to the leader. On an error nothing was appended: no_leader (none
  // is known, or leadership is being transferred), too_many_requests (too much is uncommitted), request_too_large.
  base::Result<void> on_propose(base::Instant now, Proposal proposal);
  // The same for a change of the configuration. `request` is on its entry; for a change through a joint configuration,
  // on the entry that leaves it. A leader also refuses with change_in_progress, learner_not_ready, quorum_at_risk,
  // last_whole_store, only_copy_damaged, and with the errors of next_configuration.
  base::Result<void> on_propose_change(base::Instant now, RequestId request, ConfigurationChange change);
  // A linearizable read. Its answer comes in Output::reads with `tag`, unless a message was lost.
  base::Result<void> on_read(base::Instant now, std::uint64_t tag);
  // The entries that an Output::LogRead asked for; empty when the log has released them.
  void on_log_read(base::Instant now, NodeId peer, std::vector<Entry> entries);
  // Leader: a snapshot at `index` is on its way. For a while the log keeps what follows it (releasable_behind_healthy).
  void on_snapshot_started(NodeId peer, Index index);
  // Leader: the follower has said that it holds the snapshot up to `index`.
  void on_snapshot_sent(base::Instant now, NodeId peer, Index index);
  // False when this member's log already leads up to `index`: the snapshot would bring it nothing.
  [[nodiscard]] bool needs_snapshot(Index index, Term term) const;
  // The state machine and its storage are those of the snapshot, durably. The log follows with the next Persist. Call
  // it only when needs_snapshot() says so.
  void install_snapshot(base::Instant now, SnapshotPoint point);
  // The store cannot be used any more. Nothing is applied until another one comes, from a leader or from a repair.
  void on_store_damaged(base::Instant now);
  // This member holds_only_copy(), has found damage in its store, and goes on with that store. It adds no member meanwhile.
  void set_lone_damage(bool is_damaged) { has_lone_damage_ = is_damaged; }
  // The log holds everything behind this committed entry.
  [[nodiscard]] bool can_apply_behind(Index index, Term term) const;
  // As install_snapshot(), for a store from any member. Call it only when can_apply_behind() or needs_snapshot() says so.
  void on_store_mended(base::Instant now, SnapshotPoint point);
  // Ignored unless the log holds `prev`. Uncommitted entries are taken only from a log that is newer than the own one.
  void on_fetched(base::Instant now, Fetched fetched);
  // This process was suspended, or its clock jumped, so nothing that it believed about time still holds. The lease
  // ends, and an election timer that has run out starts again. With lease_reads a follower's promise to vote for nobody
  // starts again too.
  void on_stall(base::Instant now);
  // A new connection to `peer`: appends in flight on the old one are gone.
  void on_peer_connected(NodeId peer);
  // All connections with `peer` have ended, and a handshake has failed since. If it is the leader, an election begins now.
  void on_peer_gone(base::Instant now, NodeId peer);
  // Every member has said that it knows promises, and that it tells where its log ends.
  void set_all_know_promises(bool do_all_know) { do_all_know_promises_ = do_all_know; }
  // What another member told this one when they connected. May change missing(), which must be durable before anything
  // of the next output leaves.
  void on_told(base::Instant now, NodeId member, const Testimony& testimony);
  // Where the logs of the members end that have answered a round of questions. Call it after every round.
  void on_log_ends(base::Instant now, const std::map<NodeId, EntryId>& ends);
  // Entries up to `upto` will not be read again: see releasable().
  void on_released(Index upto) { log_.release(upto); }
  // While a reason is set, this leader refuses proposals with it (no_space), and this follower takes commands from its
  // leader only into its reserve. Empty: both append again.
  void set_refusal(std::optional<base::Errc> reason) { refusal_ = reason; }
  // What the log says, which has not seen the entries of the next Persist.
  void set_room(LogRoom room);
  // While the own disk is stalled: a leader hands over to a member that answers, or else stops leading, neither of
  // which needs the disk. A follower does not campaign: its own vote could not become durable.
  void set_disk_stalled(bool is_stalled) { is_disk_stalled_ = is_stalled; }
  // Members whose process is about to end: this leader does not hand over to them.
  void set_leaving(std::set<NodeId> leaving) { leaving_ = std::move(leaving); }
  // Members that are sick: this leader hands over to them only if no other can lead.
  void set_sick(std::set<NodeId> sick) { sick_ = std::move(sick); }
  // Leader: hands leadership to the voter that holds most (thesis §3.10). False when there is nobody to hand it to.
  bool transfer_leadership(base::Instant now);
  // Leader: the same, but only to one of these. False when none of them can lead and keeps up.
  bool transfer_leadership_to(base::Instant now, const std::set<NodeId>& members);

  // Leader: stops leading without a transfer, which would need its entries to arrive. It asks a follower to campaign at once, and
  // does not campaign itself until it has heard another leader, or for some election time-outs: its longer log would win.
  void resign(base::Instant now);

  // Leader: the configuration that this change would lead to, or why it would be refused. Changes nothing.
  [[nodiscard]] base::Result<Configuration> check_change(const ConfigurationChange& change) const;

  // Without `can_apply` committed entries stay for a later output.
  [[nodiscard]] Output take_output(bool can_apply = true);
  // When on_tick has to be called at the latest.
  [[nodiscard]] base::Instant next_deadline() const;

  [[nodiscard]] NodeId id() const { return options_.id; }
  [[nodiscard]] Role role() const { return role_; }
  [[nodiscard]] Term term() const { return hard_state_.term; }
  [[nodiscard]] NodeId vote() const { return hard_state_.vote; }
  [[nodiscard]] NodeId leader() const { return leader_; }
  // The leader is gone, and without evidence of that this member would still believe in it.
  [[nodiscard]] bool is_failing_over() const { return leader_.is_zero() && now_ < failover_end_; }
  // A request that needs a leader has reason to wait for its answer.
  [[nodiscard]] bool expects_leader() const { return !leader_.is_zero() || is_failing_over(); }
  [[nodiscard]] Index committed() const { return committed_; }
  // The newest index that a leader has called committed. On a member that is behind, its log does not reach there.
  [[nodiscard]] Index known_committed() const { return known_committed_; }
  [[nodiscard]] std::size_t uncommitted_bytes() const { return uncommitted_bytes_; }
  [[nodiscard]] Index handed_to_apply() const { return applied_; }
  [[nodiscard]] bool is_store_damaged() const { return is_store_damaged_; }
  // No other member votes, and none has acknowledged an entry.
  [[nodiscard]] bool holds_only_copy() const;
  [[nodiscard]] bool has_lone_damage() const { return has_lone_damage_ && holds_only_copy(); }
  // A mended store has made up for the damaged one once it has applied this entry.
  [[nodiscard]] Index whole_at() const { return whole_at_; }
  // The next entries to be applied are being read from the disk.
  [[nodiscard]] bool waits_for_own_log() const { return is_reading_back_ || has_unreadable_entry_; }
  // An entry that a mended store needs is damaged on the disk. on_fetched() can make up for it.
  [[nodiscard]] bool has_unreadable_entry() const { return has_unreadable_entry_; }
  [[nodiscard]] const LogView& log() const { return log_; }
  [[nodiscard]] EntryId last_entry() const { return {log_.last_index(), log_.last_term()}; }
  // A member that answers has a newer log. This one does not campaign until it has those entries.
  [[nodiscard]] bool awaits_newer_log() const { return is_older(last_entry(), log_ends_.newest(last_entry())); }
  // Leader: the voters whose logs have room are no majority.
  [[nodiscard]] bool are_followers_full() const;
  // For use on the leader: whether member `id` reported in its last status that its log has no free space.
  [[nodiscard]] bool has_full_log(NodeId id) const;
  // Leader: the member is there, and has not said that its store is damaged.
  [[nodiscard]] bool has_whole_store(NodeId id) const;
  [[nodiscard]] const Configuration& configuration() const { return configurations_.back().configuration; }
  [[nodiscard]] bool is_transferring() const { return transfer_target_.has_value(); }
  // The index of the entry, or of the snapshot, that brought configuration().
  [[nodiscard]] Index configuration_index() const { return configurations_.back().index; }
  // The configuration at committed(); configuration() may be newer, and may be truncated away.
  [[nodiscard]] const Configuration& committed_configuration() const { return configurations_.front().configuration; }
  // A change that is in the log and not committed yet.
  [[nodiscard]] bool has_uncommitted_change() const { return configurations_.size() > 1; }
  // Leader with lease_reads: a quorum has promised to elect nobody else before this.
  [[nodiscard]] bool holds_lease(base::Instant now) const;
  [[nodiscard]] bool has_committed_in_term() const { return log_.term_at(committed_) == hard_state_.term; }
  [[nodiscard]] const std::map<NodeId, Progress>& progress() const { return progress_; }
  // Leader: this member has answered within an election time-out, or is the leader itself.
  [[nodiscard]] bool is_heard(NodeId id) const;
  // The same, and the member has answered this leader at least once; is_heard() is true for a new leader before that.
  [[nodiscard]] bool is_there(NodeId id) const;
  // Leader: what a quorum would hold if the own disk were not waited for; zero on others.
  [[nodiscard]] Index replicated_index() const;
  // The newest committed entry that others have told of and that this log lacks; empty once the log holds it. Must
  // survive a restart.
  [[nodiscard]] const std::optional<MissingEntry>& missing() const { return missing_; }
  [[nodiscard]] bool holds(const EntryId& committed) const;
  // The members that hold another history. This member exchanges no messages with them.
  [[nodiscard]] const std::map<NodeId, Fork>& forks() const { return forks_; }
  [[nodiscard]] bool is_forked(NodeId member) const { return forks_.contains(member); }
  // Whether a member of the configuration is among them.
  [[nodiscard]] bool has_forks() const;
  // The voters that are not known to hold another history are a majority.
  [[nodiscard]] bool may_have_majority() const;
  // Since this member started, a majority has told it of logs that lack entries which those members had acknowledged.
  [[nodiscard]] bool has_met_restored_majority() const { return has_met_restored_majority_; }
  // Should survive a restart: see NodeStart::lineage.
  [[nodiscard]] Lineage lineage() const;
  // What this member tells another one when they connect.
  [[nodiscard]] Testimony testimony_for(NodeId member);
  [[nodiscard]] std::vector<Acknowledged> acknowledged_by_all();
  // Every member is known to hold all entries up to here. The leader computes it and tells the others.
  [[nodiscard]] Index releasable() const { return releasable_; }
  // The same, counting only members that answer this leader; for one that is being sent a snapshot, what follows the
  // snapshot is kept. On followers: releasable().
  [[nodiscard]] Index releasable_behind_healthy() const;
  [[nodiscard]] std::string describe() const;

 private:
  friend struct Invariants;

  struct ConfigurationAt {
    Index index;
    Configuration configuration;
  };
  struct PendingPersist {
    std::uint64_t token;
    Term term;   // of `last`
    Index last;  // up to here this write vouches for the log; replace_pending_writes() cuts it
  };
  struct KeptPreVote {
    base::Instant at;
    Message request;
  };

  // node.cpp: terms, roles, the log
  void set_term(Term term);
  void become_follower(Term term, NodeId leader);
  bool is_message_of_current_term(const Message& message);
  void answer_stale(const Message& message);
  void append_to_log(Entry entry);
  void truncate_log(Index from);
  void replace_pending_writes(Index from);
  void set_committed(Index index);
  void restart_election_timer();
  void send(NodeId to, MessageBody body);
  void send_after_persist(NodeId to, Term term, MessageBody body);
  void push_configuration(Index index, std::string_view encoded);
  void flush_forwards();
  void fill_persist(Output& output);
  void fill_committed(Output& output);
  void evict();
  [[nodiscard]] bool can_campaign() const;
  [[nodiscard]] bool is_store_whole() const { return !is_store_damaged_ && applied_ >= whole_at_; }
  [[nodiscard]] Message message_to(NodeId to, Term term, MessageBody body) const;
  [[nodiscard]] static std::size_t cost_bytes(const Entry& entry) { return entry.payload.size_bytes() + 64; }

  // room.cpp
  [[nodiscard]] bool do_all_voters_have_room() const;  // for what is uncommitted
  [[nodiscard]] bool has_majority_with_room(std::size_t bytes) const;
  void drop_what_does_not_fit(std::vector<Entry>& entries);

  // damaged_store.cpp
  void leave_damaged_store();
  void resume_apply(Index applied);
  void on_read_back(std::vector<Entry> entries);
  void fill_read_back(Output& output);

  // promises.cpp
  [[nodiscard]] bool is_majority_with(NodeId follower) const;
  [[nodiscard]] Index due_promise(NodeId follower, const Progress& progress) const;  // zero: none
  [[nodiscard]] Index make_promise(NodeId follower, Progress& progress);
  [[nodiscard]] Index read_index() const;
  void commit_promised();
  void forget_promise_of(NodeId peer);

  // failover.cpp
  void keep_pre_vote(const Message& request);
  // Decides which of two voters with evidence campaigns. Returns whether the pre-vote is granted.
  [[nodiscard]] bool settle_turn(NodeId asker, const VoteRequest& request, bool would_grant);

  // missing_entries.cpp
  void note_missing(const EntryId& entry, bool was_acknowledged);
  void abstain(Term term);
  void note_known_term(Term term);
  void give_way_to_newer_log();
  void note_lost_entries();
  void note_recovered_entries();
  [[nodiscard]] bool may_hold_forgotten_entries(EntryId last) const;
  void note_acknowledged();

  // forks.cpp
  [[nodiscard]] Index surely_committed() const;
  void note_lineage(NodeId member, const Testimony& testimony);
  void look_for_forks();
  // True if the leader's entry at `index`, which has `term`, contradicts a committed entry.
  bool note_contradiction(NodeId leader, Index index, Term term);
  bool is_from_other_history(const Message& message);
  void add_fork(NodeId member, Fork fork);
  void note_restored_disk(NodeId member, EntryId last);

  // follower.cpp
  void follow(NodeId leader);
  void on_append(const Message& message, AppendRequest request);
  void on_heartbeat(const Message& message, const Heartbeat& heartbeat);
  void on_vote_request(const Message& message, const VoteRequest& request);
  void on_timeout_now(const Message& message);
  void on_forward_rejected(const ForwardRejected& rejected);
  void on_read_index_response(const Message& message, const ReadIndexResponse& response);
  [[nodiscard]] bool is_leader_recent() const;

  // candidate.cpp
  void campaign(bool pre_vote, bool transfer);
  void on_vote_response(const Message& message, const VoteResponse& response);
  void count_own_vote();

  // leader.cpp
  void become_leader();
  void tick_leader();
  void replicate();
  void send_window(NodeId id, Progress& progress);
  [[nodiscard]] bool can_pipeline(std::size_t under_way, base::Instant last) const;
  [[nodiscard]] WindowLimits window_for(const Progress& progress) const;
  [[nodiscard]] bool gathers_for(const Progress& progress) const;
  [[nodiscard]] bool is_commit_notice_due(const Progress& progress) const;
  [[nodiscard]] bool is_in_burst() const;
  void note_awaited(NodeId member, Index index);
  void send_append(NodeId peer, Progress& progress, std::vector<Entry> entries);
  void send_heartbeats(bool is_due);
  void on_append_response(const Message& message, const AppendResponse& response);
  void on_heartbeat_response(const Message& message, const HeartbeatResponse& response);
  void on_forwarded(const Message& message, ForwardedProposals forwarded);
  void on_forwarded_change(const Message& message, const ForwardedChange& forwarded);
  void on_read_index_request(const Message& message, const ReadIndexRequest& request);
  base::Result<void> append_proposal(Proposal proposal);
  base::Result<void> append_change(RequestId request, const ConfigurationChange& change);
  void append_configuration(RequestId request, const Configuration& configuration);
  void advance_configuration();
  void step_down_when_removed();
  // The best of all voters, or only of these.
  [[nodiscard]] const std::pair<const NodeId, Progress>* best_successor(const std::set<NodeId>* among = nullptr) const;
  bool begin_transfer(const std::pair<const NodeId, Progress>* successor);
  [[nodiscard]] bool can_promote(NodeId learner) const;
  [[nodiscard]] Index quorum_match(Index own) const;
  void maybe_commit();
  void update_releasable();
  void maybe_start_read_round();
  void maybe_finish_read_round();
  std::uint64_t begin_round();
  void send_heartbeat(NodeId id, const Progress& progress, std::uint64_t round,
                      std::vector<Acknowledged> acknowledged = {});
  void answer_reads(const std::vector<ConfirmedRead>& reads);
  void maybe_finish_transfer();
  void refresh_progress();
  [[nodiscard]] bool has_recent_quorum(const Configuration& of) const;
  void leave_stalled_disk();
  [[nodiscard]] bool is_memory_full() const;

  NodeOptions options_;
  base::Rng rng_;
  base::Instant now_;
  Role role_ = Role::follower;
  HardState hard_state_;
  HardState persisted_hard_state_;  // as last put into a Persist
  NodeId leader_;
  Lineage lineage_;  // its commit index is not kept up to date
  LogView log_;
  Index committed_;
  Index known_committed_;
  Index applied_;               // handed out in Output::committed
  bool is_apply_busy_ = false;  // with entries that were handed out before the last output
  std::vector<ConfigurationAt>
      configurations_;  // the base, then one per configuration entry that may still be truncated

  bool is_store_damaged_ = false;
  bool has_lone_damage_ = false;
  Index whole_at_;
  bool is_reading_back_ = false;
  Index reading_back_from_;
  std::vector<Entry> read_back_;  // from the own disk, to be applied next
  bool has_unreadable_entry_ = false;

  base::Instant election_deadline_;
  base::Instant leader_contact_;  // when a leader of this term was last heard
  bool heard_leader_ = false;
  base::Instant resigned_until_;  // see resign()
  // The newest term whose leader has sent this run of the member an append that matched.
  Term matched_term_;
  Index fetched_commit_;  // committed by what another member said, not by a leader
  std::optional<MissingEntry> missing_;
  AcknowledgedEntries acknowledged_;
  LogEnds log_ends_;

  std::map<NodeId, Lineage> told_lineages_;
  std::map<NodeId, Fork> forks_;
  std::set<NodeId> restored_disks_;
  bool has_met_restored_majority_ = false;

  bool do_all_know_promises_ = false;
  Index promised_;   // the highest promise of this term: a leader's own, or its leader's to a follower
  NodeId promiser_;  // that leader; a follower forgets `leader_` after evidence or a time-out
  Index accepted_;   // the last index that a follower has confirmed in this term, on this connection

  base::Instant failover_end_;
  base::Instant next_failover_;
  bool has_turn_ = false;  // in this failover; it has not given way to another voter
  std::map<NodeId, KeptPreVote> kept_pre_votes_;

  VoteMap votes_;                     // candidates
  std::uint64_t own_vote_token_ = 0;  // the persist that carries the own vote; zero: not asked to be persisted yet
  bool own_vote_pending_ = false;
  bool campaign_is_transfer_ = false;

  std::map<NodeId, Progress> progress_;  // leader: every other member
  ReadRounds reads_;
  base::Instant heartbeat_deadline_;
  base::Instant quorum_deadline_;
  std::size_t uncommitted_bytes_ = 0;
  Index releasable_;
  std::optional<base::Errc> refusal_;
  LogRoom room_;
  std::map<NodeId, MemberStatus> statuses_;  // of the members that have answered since the last campaign began
  std::optional<NodeId> transfer_target_;
  base::Instant transfer_deadline_;
  bool transfer_sent_ = false;
  std::set<NodeId> leaving_;
  std::set<NodeId> sick_;
  bool is_disk_stalled_ = false;
  bool has_tried_to_hand_over_ = false;  // leader: for its disk's sake, in this term
  NodeId failed_successor_;              // leader: the last transfer went there, and has timed out
  RequestId change_request_;             // leader: of the joint configuration that is under way
  // Leader: when each heartbeat round that may still be answered was sent, and whether this term's lease is void for
  // good: after a TimeoutNow its receiver may become leader at any time.
  std::deque<std::pair<std::uint64_t, base::Instant>> round_times_;
  bool is_gathering_ = false;         // entries have left since the own disk last finished a write
  std::size_t gathered_bytes_ = 0;    // appended since then
  std::size_t burst_writes_ = 0;      // proposals in a row, each before burst_end_
  base::Instant burst_end_;           // up to four commit_notice_delay after the last commit
  Index awaited_by_all_;              // the last entry that is no command
  std::vector<NodeId> confirmed_by_;  // the last round of reads
  bool is_round_narrow_ = false;      // the running round has gone to those alone
  std::size_t narrow_rounds_ = 0;     // in a row
  base::Instant last_read_round_;     // when it began
  base::Instant patience_end_;        // read_round_patience after that
  bool lease_is_void_ = false;

  std::uint64_t next_token_ = 1;
  Index persist_from_;  // first entry not yet put into a Persist; past the end when there is none
  std::deque<PendingPersist> pending_persists_;
  std::optional<TermRun> reset_to_persist_;
  std::vector<Proposal> forwards_;  // follower: to the leader with the next output
  Output output_;
};

}  // namespace whitewater::core
