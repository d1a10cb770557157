// Node is the Raft state machine of one member. It does no I/O: it never stores, sends, applies or waits. Every input
// is a value (the time, a message, a proposal, a completed write), and every effect is in the Output that take_output()
// returns. replica::Replica owns the Node and uses it on the replica's thread. The simulator runs the same code.
//
// The owner must handle each Output in this order:
// 1. Write `persist` to the log. Once it is on stable storage, call on_persisted(token). Tokens must be reported in
//    order.
// 2. Send `messages`, which need not wait for the write. So a leader's appends travel while its own disk is writing.
// 3. Send `after_persist` only once everything handed to the log so far is durable. These messages are votes and
//    acknowledgements.
// 4. Apply `committed` in order, exactly once.
//
// Section numbers in the comments refer to Ongaro's thesis. It describes PreVote in §9.6, CheckQuorum in §6.2 and
// ReadIndex in §6.4.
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
  // A follower that hears no leader campaigns after a random time between 1 and 1.5 times this value.
  base::Duration election_timeout = base::milliseconds(1000);
  base::Duration heartbeat_interval = base::milliseconds(100);
  WindowLimits window;
  // The limit on the payload of one append message. A single larger entry may exceed it.
  std::size_t append_bytes_max = 256UL << 10;
  // The limit on the size of the entries that are cached in memory for replication and for applying.
  std::size_t cache_bytes_max = 64UL << 20;
  // A leader refuses proposals while this many bytes are uncommitted. It also refuses them if a slow disk or store
  // makes the entries in memory exceed `cache_bytes_max` by this many bytes.
  std::size_t uncommitted_bytes_max = 64UL << 20;
  std::size_t apply_entries_max = 1024;  // The limit on the number of entries in one Output::committed.
  // A learner may be promoted when it lags behind by at most this many entries. The default is about one second of
  // appends.
  std::uint64_t promotion_lag_entries_max = 4096;
  // If true, the leader serves reads under a clock-based lease instead of contacting a quorum (thesis §6.4.1). All
  // members of a cluster must use the same value. With it, each member promises not to vote for one election timeout
  // after it has heard from its leader, even across a restart.
  bool lease_reads = false;
  // Lease reads stay safe as long as the members' clock rates differ by at most this many parts per thousand.
  std::uint32_t lease_drift_permille = 100;
  // The leader holds back up to this many bytes of new entries, to send them to a follower in one batch. It does so
  // only while its own disk is still writing and the follower has not acknowledged the previous append. That costs no
  // time, because the follower's disk is still busy with that append. If the value is zero, entries are sent
  // immediately.
  std::size_t gathered_bytes_max = 0;
  // How long a busy leader delays announcing a new commit index, so that the next entries can carry it. A large commit
  // extends the delay by up to a factor of four. Followers whose clients are waiting for the commit are notified at
  // once. Zero disables the delay.
  base::Duration commit_notice_delay{0};
  // While ReadIndex rounds follow each other within this time, the leader sends each round only to the majority that
  // confirmed the previous one. It contacts the other members only if the round is still unconfirmed after this time.
  // If the value is zero, every round goes to all members.
  base::Duration read_round_patience{0};
  // Once this time has passed since the last append, another append may be sent even if the flow-control window is
  // full. Likewise, another ReadIndex round may start while one is in flight. So on a slow link, a request does not
  // wait for the round trip of an earlier one. Zero disables both exceptions.
  base::Duration pipeline_interval{0};
};

// A special value for HardState::vote. It means that the member does not vote in this term, because it may have voted
// already and forgotten.
inline constexpr NodeId abstention{UINT64_MAX};

// With NodeOptions::pipeline_interval, a leader may send a request before earlier ones are answered. This constant then
// limits the unanswered appends to each follower, and also the unanswered ReadIndex rounds.
inline constexpr std::size_t pipelined_max = 512;

struct NodeStart {
  HardState hard_state;
  LogStart log;
  Index applied;  // The last index that the state machine has applied. It is therefore committed.
  // The configuration in effect at `applied`. Node finds any later configurations in the log.
  Configuration configuration;
  base::Instant now;
  std::uint64_t rng_seed = 0;
  // If set, the first campaign starts after this delay instead of after an election timeout. That is harmless, because
  // a pre-vote does not disturb a live leader. In a single-member cluster there is no leader to wait for, so any value
  // makes the member campaign immediately.
  std::optional<base::Duration> first_election_delay;
  // The newest term that peers have reported since this member started. The member does not vote in this term or an
  // earlier one, because it may have forgotten a vote if its disk was restored from an older copy.
  Term known_term{};
  // The newest committed entry that each member had acknowledged, as far as this member knew before the restart.
  std::vector<Acknowledged> acknowledged{};
  // The value of Node::missing() before the restart: a committed entry that this member still has to receive.
  std::optional<MissingEntry> missing{};
  // Set only if the key-value store is damaged, to the log index at which `configuration` was in effect.
  // `configuration` may be empty in that case. `applied` then only marks an index that is known to be committed, and
  // may exceed `damaged_at`.
  std::optional<Index> damaged_at{};
  // The saved summary of the log's terms, which is passed to lineage_of(). If it has no spans, the lineage is built
  // from the log alone.
  Lineage lineage{};
};

// The point at which another member's log diverges from this member's log (docs/decisions/0011).
struct Fork {
  Index index;  // The index of the first entry that is known to differ between the two logs.
  // The term of the append request that revealed that the two logs differ. It is zero if the difference was found by
  // comparing the log summaries that members exchange in a handshake.
  Term seen_in_term{};
};

// The free space in this member's log.
struct LogRoom {
  std::uint64_t bytes = ample_room_bytes;  // The number of bytes that can be appended before the log is full.
  // The number of extra bytes that a follower may append for the leader once the follower's log counts as full.
  std::uint64_t reserve_bytes = 0;
};

// Log entries that a member without a leader has fetched from another member.
struct Fetched {
  EntryId prev;
  std::vector<Entry> entries;
  // The last entry of the log from which `entries` were fetched. It is unset if `entries` are known to be committed.
  std::optional<EntryId> uncommitted_end{};
};

// The last entry that a snapshot covers, and the configuration in effect at that entry.
struct SnapshotPoint {
  Index index;
  Term term;
  Configuration configuration;
};

struct Persist {
  std::uint64_t token = 0;  // Identifies this write in on_persisted(). It increases by one with each Persist.
  std::optional<HardState> hard_state;
  // If set, the log is emptied and restarts after this entry before `entries` are written. A snapshot that is already
  // durable has replaced the old log.
  std::optional<TermRun> reset;
  // The entries to write, with consecutive indexes. They replace any existing entries from their first index on.
  std::vector<Entry> entries;
};

// A request to read log entries from disk because they are no longer in memory. The entries are to be sent to the
// follower `peer`. If `peer` is this member itself, they are instead applied to its store, which is catching up after a
// repair. The caller passes the entries to Node::on_log_read().
struct LogRead {
  NodeId peer;
  Index first;
  std::size_t bytes_max = 0;
};

struct ReadResult {
  std::uint64_t tag = 0;
  // The read index. It is unset if the read was refused because the leader changed or is unknown, and the caller must
  // then start a new read.
  std::optional<Index> index;
  // The term of the leader that confirmed the read. A new leader may discard the entry at `index`, so the read might
  // wait forever for that index. The read therefore stops waiting once an entry of a later term is applied. By then,
  // all entries committed in `term` have been applied.
  Term term{};
};

// A proposal from this member that the leader did not append. It is safe to propose again, because it cannot be applied
// twice.
struct RejectedProposal {
  RequestId request;
  base::Errc reason = base::Errc::not_leader;
};

// Reports that the follower `peer` needs entries that are no longer in the log. The owner sends it a snapshot that is
// newer than `after`, and then calls on_snapshot_sent().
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
  // The followers that need a snapshot. A follower is listed once each time that it falls behind the start of the log.
  std::vector<SnapshotWanted> snapshots;

  [[nodiscard]] bool empty() const;
};

class Node {
 public:
  Node(NodeOptions options, NodeStart start);

  // The on_*() functions are the inputs of the state machine. `now` must never decrease from one call to the next.
  void on_tick(base::Instant now);
  void on_message(base::Instant now, Message message);
  void on_persisted(base::Instant now, std::uint64_t token);
  // Appends the proposal on a leader, or forwards it to the leader on a follower. If an error is returned, nothing was
  // appended. The errors include no_leader (no leader is known, or the leadership is being transferred),
  // too_many_requests (too much is uncommitted) and request_too_large.
  base::Result<void> on_propose(base::Instant now, Proposal proposal);
  // Proposes a configuration change, in the same way as on_propose(). The change's entry carries `request`. If the
  // change needs a joint configuration, the entry that leaves the joint configuration carries it instead. A leader may
  // also fail with change_in_progress, learner_not_ready, quorum_at_risk, last_whole_store, only_copy_damaged, or an
  // error of next_configuration().
  base::Result<void> on_propose_change(base::Instant now, RequestId request, ConfigurationChange change);
  // Starts a linearizable read. The result appears in Output::reads with the same `tag`, unless a message is lost.
  base::Result<void> on_read(base::Instant now, std::uint64_t tag);
  // Delivers the entries that an Output::LogRead requested. `entries` is empty if the log no longer has them.
  void on_log_read(base::Instant now, NodeId peer, std::vector<Entry> entries);
  // Tells the leader that a snapshot at `index` is being sent to `peer`. The log then keeps the entries after `index`
  // for a while; see releasable_behind_healthy().
  void on_snapshot_started(NodeId peer, Index index);
  // Tells the leader that `peer` has confirmed installing the snapshot that ends at `index`.
  void on_snapshot_sent(base::Instant now, NodeId peer, Index index);
  // Returns true if this member needs a snapshot that ends at this entry. Returns false if it has already committed
  // `index`, or if its log contains the entry.
  [[nodiscard]] bool needs_snapshot(Index index, Term term) const;
  // Resets the Raft state to a snapshot that has already replaced the store durably. The next Persist resets the log on
  // disk. Call it only if needs_snapshot() returns true.
  void install_snapshot(base::Instant now, SnapshotPoint point);
  // Reports that the store is damaged and unusable. No entry is applied until a leader's snapshot or a repair replaces
  // the store.
  void on_store_damaged(base::Instant now);
  // Sets whether this member's store is damaged but still in use, because the cluster has no other copy
  // (holds_only_copy()). No member can be added in that state.
  void set_lone_damage(bool is_damaged) { has_lone_damage_ = is_damaged; }
  // Returns true if the log matches the committed entry with this index and term, and still holds every entry after it.
  // A store that ends at that entry can then catch up from the log.
  [[nodiscard]] bool can_apply_behind(Index index, Term term) const;
  // Resumes applying entries on a repaired store that ends at `point`. It is like install_snapshot(), but the store may
  // come from any member. Call it only if can_apply_behind() or needs_snapshot() returns true.
  void on_store_mended(base::Instant now, SnapshotPoint point);
  // Appends entries that were fetched from another member. They are ignored unless the log contains `fetched.prev`.
  // Uncommitted entries are accepted only from a log that is more up to date than this member's.
  void on_fetched(base::Instant now, Fetched fetched);
  // Reports that this process was suspended or that its clock jumped, so its timers cannot be trusted. A leader drops
  // its read lease. A follower restarts its election timer if it has expired. With lease_reads, a follower also
  // restarts the period in which it refuses to vote.
  void on_stall(base::Instant now);
  // Reports a new connection to `peer`. Appends that were in flight on the old connection count as lost.
  void on_peer_connected(NodeId peer);
  // Reports that all connections to `peer` have closed and that a new handshake has failed. If `peer` is the leader, an
  // election starts without waiting for the election timeout.
  void on_peer_gone(base::Instant now, NodeId peer);
  // Sets whether all members run a version that supports early commits by followers. Only then does the leader tell a
  // follower which entries are durable on the leader's disk (AppendRequest::promised). If the two form a majority, the
  // follower commits those entries as soon as its own disk has them too.
  void set_all_know_promises(bool do_all_know) { do_all_know_promises_ = do_all_know; }
  // Handles the Raft state that `member` reported in its handshake. This may change missing(). The owner must make that
  // change durable before it sends anything from the next Output.
  void on_told(base::Instant now, NodeId member, const Testimony& testimony);
  // Reports the last log entry of each member that responded to a polling round. Call it after every round.
  void on_log_ends(base::Instant now, const std::map<NodeId, EntryId>& ends);
  // Reports that the log has discarded the entries up to `upto`, so they will not be read again. See releasable().
  void on_released(Index upto) { log_.release(upto); }
  // Sets the error, such as no_space, that applies while the log is full, or clears it. While it is set, a leader
  // refuses proposals with that error. A follower still appends the leader's commands until it has used up the log's
  // spare space (LogRoom::reserve_bytes), and drops any further ones.
  void set_refusal(std::optional<base::Errc> reason) { refusal_ = reason; }
  // Sets the free space that the on-disk log reports. Node reduces it by the size of the entries that it has appended
  // in memory but not yet handed to that log.
  void set_room(LogRoom room);
  // Sets whether this member's disk is stalled. A stalled leader transfers the leadership to a responsive member, and
  // steps down if the transfer fails. Neither step needs the disk. A stalled follower does not campaign, because its
  // vote for itself could not become durable.
  void set_disk_stalled(bool is_stalled) { is_disk_stalled_ = is_stalled; }
  // Sets the members that are shutting down. A leader never transfers the leadership to them.
  void set_leaving(std::set<NodeId> leaving) { leaving_ = std::move(leaving); }
  // Sets the members that are sick (slow or cut off). A leader transfers the leadership to one of them only if no other
  // member can lead.
  void set_sick(std::set<NodeId> sick) { sick_ = std::move(sick); }
  // Starts a leadership transfer to the most up-to-date eligible voter (thesis §3.10). Returns false if there is none,
  // or if this member is not the leader.
  bool transfer_leadership(base::Instant now);
  // Starts a leadership transfer to the best successor among `members`. Returns false if there is no eligible
  // successor, or if the best one lags too far behind.
  bool transfer_leadership_to(base::Instant now, const std::set<NodeId>& members);

  // Makes this leader step down, and asks a follower to campaign immediately. Unlike a leadership transfer, this works
  // even if the leader's entries reach no follower. With its longer log, this member would win the next election again.
  // So it does not campaign until it hears from another leader or several election timeouts have passed.
  void resign(base::Instant now);

  // Returns the configuration that `change` would produce, or the error with which the leader would refuse it. It
  // changes nothing, and succeeds only on the leader.
  [[nodiscard]] base::Result<Configuration> check_change(const ConfigurationChange& change) const;

  // Returns the effects of all inputs since the last call. If `can_apply` is false, committed entries are held back for
  // a later Output.
  [[nodiscard]] Output take_output(bool can_apply = true);
  // Returns the latest time at which on_tick() must be called.
  [[nodiscard]] base::Instant next_deadline() const;

  [[nodiscard]] NodeId id() const { return options_.id; }
  [[nodiscard]] Role role() const { return role_; }
  [[nodiscard]] Term term() const { return hard_state_.term; }
  [[nodiscard]] NodeId vote() const { return hard_state_.vote; }
  [[nodiscard]] NodeId leader() const { return leader_; }
  // Returns true during a fast failover: this member has detected that the leader's process exited, and the election
  // timeout since its last contact has not expired yet.
  [[nodiscard]] bool is_failing_over() const { return leader_.is_zero() && now_ < failover_end_; }
  // Returns true if a leader is known or is about to be elected by a fast failover. A request that needs a leader
  // should then wait instead of failing.
  [[nodiscard]] bool expects_leader() const { return !leader_.is_zero() || is_failing_over(); }
  [[nodiscard]] Index committed() const { return committed_; }
  // Returns the highest commit index that this member has learned of. If the member lags behind, this is past the end
  // of its log.
  [[nodiscard]] Index known_committed() const { return known_committed_; }
  [[nodiscard]] std::size_t uncommitted_bytes() const { return uncommitted_bytes_; }
  [[nodiscard]] Index handed_to_apply() const { return applied_; }
  [[nodiscard]] bool is_store_damaged() const { return is_store_damaged_; }
  // Returns true if this member holds the cluster's only copy of the data: no other member is a voter, and no learner
  // has acknowledged an entry.
  [[nodiscard]] bool holds_only_copy() const;
  [[nodiscard]] bool has_lone_damage() const { return has_lone_damage_ && holds_only_copy(); }
  // Returns the index that a repaired store must apply before it counts as intact again.
  [[nodiscard]] Index whole_at() const { return whole_at_; }
  // Returns true while the next entries to apply must be read from disk and are not available yet.
  [[nodiscard]] bool waits_for_own_log() const { return is_reading_back_ || has_unreadable_entry_; }
  // Returns true if an entry that a repaired store must apply is damaged in the on-disk log. on_fetched() can supply it
  // from another member.
  [[nodiscard]] bool has_unreadable_entry() const { return has_unreadable_entry_; }
  [[nodiscard]] const LogView& log() const { return log_; }
  [[nodiscard]] EntryId last_entry() const { return {log_.last_index(), log_.last_term()}; }
  // Returns true if a responsive member has a more up-to-date log. This member does not campaign until it has those
  // entries.
  [[nodiscard]] bool awaits_newer_log() const { return is_older(last_entry(), log_ends_.newest(last_entry())); }
  // Returns true if this member is the leader and the voters with free log space do not form a majority.
  [[nodiscard]] bool are_followers_full() const;
  // Returns true if member `id` reported in its last status that its log has no free space. It is meaningful only on
  // the leader.
  [[nodiscard]] bool has_full_log(NodeId id) const;
  // Returns true if member `id` is reachable and its store is intact. Only the leader has this information about other
  // members.
  [[nodiscard]] bool has_whole_store(NodeId id) const;
  [[nodiscard]] const Configuration& configuration() const { return configurations_.back().configuration; }
  [[nodiscard]] bool is_transferring() const { return transfer_target_.has_value(); }
  // Returns the index of the entry or the snapshot that introduced the current configuration().
  [[nodiscard]] Index configuration_index() const { return configurations_.back().index; }
  // Returns the configuration at the commit index. configuration() may return a newer one, which a log truncation can
  // still undo.
  [[nodiscard]] const Configuration& committed_configuration() const { return configurations_.front().configuration; }
  // Returns true if the log contains a configuration entry that is not committed yet.
  [[nodiscard]] bool has_uncommitted_change() const { return configurations_.size() > 1; }
  // Returns true if this member is the leader, lease_reads is on, and a quorum has promised not to elect another leader
  // until after `now`.
  [[nodiscard]] bool holds_lease(base::Instant now) const;
  [[nodiscard]] bool has_committed_in_term() const { return log_.term_at(committed_) == hard_state_.term; }
  [[nodiscard]] const std::map<NodeId, Progress>& progress() const { return progress_; }
  // Returns true if member `id` has responded to this leader within the last election timeout, or is this member
  // itself.
  [[nodiscard]] bool is_heard(NodeId id) const;
  // Returns true if is_heard(id) is true and the member has responded to this leader at least once. is_heard() alone is
  // true for every member right after an election.
  [[nodiscard]] bool is_there(NodeId id) const;
  // Returns the highest index that a quorum would hold if the leader's whole log were already durable on its own disk.
  // Returns zero if this member is not the leader.
  [[nodiscard]] Index replicated_index() const;
  // Returns the newest entry that is known to be committed but is missing from this member's log, or nullopt if there
  // is none. The caller must persist the value and pass it back as NodeStart::missing after a restart.
  [[nodiscard]] const std::optional<MissingEntry>& missing() const { return missing_; }
  [[nodiscard]] bool holds(const EntryId& committed) const;
  // Returns the members whose logs have diverged from this member's committed history. This member exchanges no
  // messages with them.
  [[nodiscard]] const std::map<NodeId, Fork>& forks() const { return forks_; }
  [[nodiscard]] bool is_forked(NodeId member) const { return forks_.contains(member); }
  // Returns true if the log of any member of the current configuration has diverged from this member's committed
  // history.
  [[nodiscard]] bool has_forks() const;
  // Returns true if a majority remains after excluding the voters whose logs are known to have diverged from this
  // member's.
  [[nodiscard]] bool may_have_majority() const;
  // Returns true if this member has detected, since it started, that a majority was restored from older copies of its
  // disks. A member counts as restored if its log lacks an entry that it once acknowledged.
  [[nodiscard]] bool has_met_restored_majority() const { return has_met_restored_majority_; }
  // Returns a summary of the log's terms, which members compare to detect diverged histories. The owner should persist
  // it, and pass it back as NodeStart::lineage after a restart.
  [[nodiscard]] Lineage lineage() const;
  // Returns the Raft state that this member reports to `member` in a handshake.
  [[nodiscard]] Testimony testimony_for(NodeId member);
  [[nodiscard]] std::vector<Acknowledged> acknowledged_by_all();
  // Returns the index up to which every member is known to hold all entries. The leader computes it and sends it to the
  // followers.
  [[nodiscard]] Index releasable() const { return releasable_; }
  // Returns the index up to which every member that responds to this leader holds all entries. A member that is
  // receiving a snapshot counts with the snapshot's index, so that the entries after it are kept. On a follower, it
  // returns releasable().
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
    Term term;  // The term of the entry at `last`.
    // The index up to which the log is durable once this write completes. replace_pending_writes() lowers it after a
    // truncation.
    Index last;
  };
  struct KeptPreVote {
    base::Instant at;
    Message request;
  };

  // These functions handle terms, roles and the log, and are defined in node.cpp.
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

  // These functions handle logs that run out of space, and are defined in room.cpp.
  // do_all_voters_have_room() returns true if no voter has reported too little space for the uncommitted entries.
  [[nodiscard]] bool do_all_voters_have_room() const;
  [[nodiscard]] bool has_majority_with_room(std::size_t bytes) const;
  void drop_what_does_not_fit(std::vector<Entry>& entries);

  // These functions handle a damaged store and its repair, and are defined in damaged_store.cpp.
  void leave_damaged_store();
  void resume_apply(Index applied);
  void on_read_back(std::vector<Entry> entries);
  void fill_read_back(Output& output);

  // The next six functions implement early commits by followers, and are defined in promises.cpp. If a follower and the
  // leader form a majority, an entry that is durable on both disks is committed. The follower can thus commit it
  // without waiting for the leader's commit index.
  //
  // is_majority_with() returns true if this leader may rely on forming a majority with `follower` alone.
  [[nodiscard]] bool is_majority_with(NodeId follower) const;
  // Returns the index that the leader should now report to `follower` as durable on the leader's disk, or zero for
  // none. The two form a majority, so the follower can commit up to that index once its own copy is durable.
  [[nodiscard]] Index due_promise(NodeId follower, const Progress& progress) const;
  [[nodiscard]] Index make_promise(NodeId follower, Progress& progress);
  [[nodiscard]] Index read_index() const;
  void commit_promised();
  void forget_promise_of(NodeId peer);

  // These functions speed up the election after the leader's process has exited, and are defined in failover.cpp.
  void keep_pre_vote(const Message& request);
  // Decides whether this member or `asker` campaigns when both have detected that the leader exited. Returns true if
  // this member grants the pre-vote of `asker`.
  [[nodiscard]] bool settle_turn(NodeId asker, const VoteRequest& request, bool would_grant);

  // These functions handle committed entries that this member's log lacks, and are defined in missing_entries.cpp.
  void note_missing(const EntryId& entry, bool was_acknowledged);
  void abstain(Term term);
  void note_known_term(Term term);
  void give_way_to_newer_log();
  void note_lost_entries();
  void note_recovered_entries();
  [[nodiscard]] bool may_hold_forgotten_entries(EntryId last) const;
  void note_acknowledged();

  // These functions detect members whose logs hold a different committed history, and are defined in forks.cpp.
  [[nodiscard]] Index surely_committed() const;
  void note_lineage(NodeId member, const Testimony& testimony);
  void look_for_forks();
  // Records a fork and returns true if the leader's entry at `index` with `term` conflicts with a committed entry of
  // this log.
  bool note_contradiction(NodeId leader, Index index, Term term);
  bool is_from_other_history(const Message& message);
  void add_fork(NodeId member, Fork fork);
  void note_restored_disk(NodeId member, EntryId last);

  // These functions implement the follower's role, and are defined in follower.cpp.
  void follow(NodeId leader);
  void on_append(const Message& message, AppendRequest request);
  void on_heartbeat(const Message& message, const Heartbeat& heartbeat);
  void on_vote_request(const Message& message, const VoteRequest& request);
  void on_timeout_now(const Message& message);
  void on_forward_rejected(const ForwardRejected& rejected);
  void on_read_index_response(const Message& message, const ReadIndexResponse& response);
  [[nodiscard]] bool is_leader_recent() const;

  // These functions implement the candidate's role, and are defined in candidate.cpp.
  void campaign(bool pre_vote, bool transfer);
  void on_vote_response(const Message& message, const VoteResponse& response);
  void count_own_vote();

  // These functions implement the leader's role, and are defined in leader.cpp.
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
  // Returns the best target for a leadership transfer, or null if there is none. If `among` is given, only those
  // members are considered.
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
  HardState persisted_hard_state_;  // The hard state that was last put into a Persist.
  NodeId leader_;
  // A summary of the log's terms. Its `committed` field is not kept up to date; lineage() fills it in.
  Lineage lineage_;
  LogView log_;
  Index committed_;
  Index known_committed_;
  Index applied_;               // The index of the last entry that was returned in Output::committed.
  bool is_apply_busy_ = false;  // True if the owner is still applying entries from an earlier Output.
  // The committed configuration, followed by one element for each uncommitted configuration entry in the log.
  std::vector<ConfigurationAt> configurations_;

  bool is_store_damaged_ = false;
  bool has_lone_damage_ = false;
  Index whole_at_;
  bool is_reading_back_ = false;
  Index reading_back_from_;
  std::vector<Entry> read_back_;  // Entries that were read back from this member's disk and are the next to be applied.
  bool has_unreadable_entry_ = false;

  base::Instant election_deadline_;
  base::Instant leader_contact_;  // The time at which this member last heard from the leader of the current term.
  bool heard_leader_ = false;
  base::Instant resigned_until_;  // After resign(), this member does not campaign before this time.
  // The newest term in which an append from the leader has matched this member's log since the process started.
  Term matched_term_;
  // The commit index that was reached by fetching committed entries from another member, instead of through a leader.
  Index fetched_commit_;
  std::optional<MissingEntry> missing_;
  AcknowledgedEntries acknowledged_;
  LogEnds log_ends_;

  std::map<NodeId, Lineage> told_lineages_;
  std::map<NodeId, Fork> forks_;
  std::set<NodeId> restored_disks_;
  bool has_met_restored_majority_ = false;

  bool do_all_know_promises_ = false;
  // The highest index that the leader has reported in this term as durable on its own disk (AppendRequest::promised). A
  // leader tracks the reports that it has sent, and a follower those that it has received.
  Index promised_;
  // The leader that sent `promised_`. It is kept separately, because a follower clears `leader_` when the leader exits
  // or times out.
  NodeId promiser_;
  // The last index that this follower has acknowledged in the current term and on the current connection.
  Index accepted_;

  base::Instant failover_end_;
  base::Instant next_failover_;
  // True while this member intends to campaign early because it has detected that the leader's process exited. It is
  // cleared when this member grants its pre-vote to another voter instead.
  bool has_turn_ = false;
  std::map<NodeId, KeptPreVote> kept_pre_votes_;

  VoteMap votes_;  // The votes that this member has received in its current campaign.
  // The token of the Persist that carries this candidate's vote for itself. It is zero until that Persist is created.
  std::uint64_t own_vote_token_ = 0;
  bool own_vote_pending_ = false;
  bool campaign_is_transfer_ = false;

  // The replication state of every other member. It is empty unless this member is the leader.
  std::map<NodeId, Progress> progress_;
  ReadRounds reads_;
  base::Instant heartbeat_deadline_;
  base::Instant quorum_deadline_;
  std::size_t uncommitted_bytes_ = 0;
  Index releasable_;
  std::optional<base::Errc> refusal_;
  LogRoom room_;
  // The latest status of each member that has responded since this member's last campaign began.
  std::map<NodeId, MemberStatus> statuses_;
  std::optional<NodeId> transfer_target_;
  base::Instant transfer_deadline_;
  bool transfer_sent_ = false;
  std::set<NodeId> leaving_;
  std::set<NodeId> sick_;
  bool is_disk_stalled_ = false;
  // True if this leader has already tried a leadership transfer in this term because of a stalled disk or a damaged
  // store.
  bool has_tried_to_hand_over_ = false;
  NodeId failed_successor_;  // The target of this leader's last leadership transfer that timed out.
  // The id of the client request that started the current joint configuration. The leader attaches this id to the entry
  // with the final configuration, so that the request completes only when the whole change has.
  RequestId change_request_;
  // The id and send time of each heartbeat round that may still be answered, from which the leader computes its read
  // lease. Once the leader has sent a TimeoutNow, `lease_is_void_` disables the lease for the rest of the term, because
  // the receiver may become leader at any time.
  std::deque<std::pair<std::uint64_t, base::Instant>> round_times_;
  // True while the leader holds new entries back to batch them, because its disk is still writing entries that it has
  // already sent.
  bool is_gathering_ = false;
  // The total payload size of the new entries that the leader is collecting to send in one batch (see
  // NodeOptions::gathered_bytes_max).
  std::size_t gathered_bytes_ = 0;
  // The number of proposals that the leader has received in quick succession. It restarts at zero when a proposal
  // arrives after `burst_end_` and all earlier entries are committed.
  std::size_t burst_writes_ = 0;
  // The time until which a busy leader delays announcing the commit index, so that the next entries can carry it. Each
  // commit sets this time commit_notice_delay ahead, or up to four times as far after a large commit.
  base::Instant burst_end_;
  // The index of the last no-op or configuration entry. All followers are notified of its commitment without delay.
  Index awaited_by_all_;
  std::vector<NodeId> confirmed_by_;  // The voters that confirmed the last ReadIndex round.
  bool is_round_narrow_ = false;  // True if the current ReadIndex round was sent only to the voters in `confirmed_by_`.
  // The number of consecutive ReadIndex rounds that were sent only to the voters in `confirmed_by_`.
  std::size_t narrow_rounds_ = 0;
  base::Instant last_read_round_;  // The time at which the last ReadIndex round began.
  // The deadline for a ReadIndex round that was sent to only some voters. If the round is still unconfirmed at this
  // time, the leader sends it to all members.
  base::Instant patience_end_;
  bool lease_is_void_ = false;

  std::uint64_t next_token_ = 1;
  // The index of the first entry that has not been put into a Persist yet. It is past the end of the log if there is
  // none.
  Index persist_from_;
  std::deque<PendingPersist> pending_persists_;
  std::optional<TermRun> reset_to_persist_;
  std::vector<Proposal> forwards_;  // The proposals that this follower forwards to the leader with the next Output.
  Output output_;
};

}  // namespace whitewater::core
