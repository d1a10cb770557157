// Replica combines one member's Raft core, its store and its clients' requests. It enforces the safe order of steps:
// persist, send, apply, reply. It does no I/O, never waits and never reads a clock. Inputs are values and
// take_effects() returns the effects, so the same code runs in the server's loop and in the simulator. The server owns
// it and uses it on the replica's thread. Replica does not execute reads: a finished read only means that the caller
// may now read the store.
//
//   clients ─ on_propose / on_read ─┐                      ┌─► persist ─► the log ─► on_persisted
//   peers ─── on_message ───────────┼─► core ─► Effects ───┼─► send
//   time ──── on_tick ──────────────┘                      └─► applied to the store ─► proposals, reads
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "core/node.hpp"
#include "kv/damage.hpp"
#include "kv/store.hpp"
#include "replica/pending.hpp"

namespace whitewater::replica {

struct ReplicaOptions {
  core::NodeOptions node;
  // The number of times that this member has started. It makes request ids unique across restarts.
  base::Incarnation incarnation;
  // A random offset for request ids. Request ids are derived from the member's count of starts, and that count repeats
  // if the disk is restored from an older copy. The offset keeps the ids from repeating too.
  std::uint32_t sequence_offset = 0;
  // The time after which a request fails. The default matches etcd's, which is 5 s plus two election timeouts.
  base::Duration request_timeout = base::seconds(7);
  base::Duration read_retry_interval = base::milliseconds(500);
  // The limit on unanswered proposals. Further proposals are refused with too_many_requests.
  std::size_t pending_proposals_max = 16384;
  std::size_t pending_bytes_max = 64UL << 20;
  std::size_t pending_reads_max = 65536;
  // The limit on data that is applied but not yet written to the store's backend. Applying pauses when it is reached.
  std::size_t overlay_bytes_max = kv::overlay_bytes_max;
  // Proposals are refused while more than this many entries are committed but not applied. etcd has the same limit.
  std::uint64_t apply_backlog_entries_max = 5000;
  // The amount of work, in kv::WorkBudget units, that one call of take_effects() spends on applying entries.
  std::size_t slice_units = kv::WorkBudget::slice_units;
  kv::GroupLimits store_group = {};  // The limits on the size of one write to the store's backend.
  // Applied entries are batched for this long, or until there are enough of them, before they are written to the
  // store's backend. Batching pays because each backend write has a fixed cost, about that of writing ten records. It
  // does not delay responses, which never wait for the backend.
  base::Duration store_delay{0};
};

using Ticket = std::uint64_t;

// How full the Raft log is, relative to its size budget. The fuller it is, the fewer old entries it keeps for lagging
// members.
enum class LogPressure : std::uint8_t {
  low,       // The log is less than half full, and keeps old entries until every member has them.
  high,      // The log is at least half full, and keeps old entries only for members that respond to the leader.
  critical,  // The log is nearly full, and keeps no old entries for lagging members.
};

struct ProposalDone {
  Ticket ticket = 0;
  // The command's response, or an error. After no_leader, too_many_requests, no_space, request_too_large, cancelled, or
  // the refusal of a membership change, the proposal was not applied and never will be. After timed_out or stopped, its
  // fate is unknown. A successful membership change has an empty response.
  base::Result<kv::CommandResponse> outcome;
  StageTimes times;
  // Set if the write returns key-value pairs that have not been read from the store yet. The caller must then build the
  // client's response from this kv::Txn instead of from `outcome`; see kv::Applied.
  std::shared_ptr<kv::Txn> unread{};
};

struct ReadDone {
  Ticket ticket = 0;
  // On success, the store contains every write that was acknowledged before the read began.
  base::Result<void> outcome;
};

// A committed configuration that this member has applied. These are reported in log order.
struct AppliedConfiguration {
  core::Index index;
  core::Term term;
  core::Configuration configuration;
};

struct Effects {
  std::optional<core::Persist> persist;
  std::vector<core::Message> send;
  std::vector<ProposalDone> proposals;
  std::vector<ReadDone> reads;
  std::vector<core::LogRead> log_reads;
  std::vector<core::SnapshotWanted> snapshots;
  std::vector<AppliedConfiguration> configurations;
  // Set to the store's current revision when that has changed, so that watchers can read the new records. It is also
  // set after a change of kv::Store::standby(), and after a snapshot is installed, which replaces the store and skips
  // revisions.
  std::optional<kv::Revision> revision;

  [[nodiscard]] bool empty() const {
    return !persist && send.empty() && proposals.empty() && reads.empty() && log_reads.empty() && snapshots.empty() &&
           configurations.empty() && !revision;
  }
};

// Counts the stalls of this process, during which it was suspended, got no CPU, or was blocked in a system call.
struct StallCounters {
  // The number of inputs that arrived more than half an election timeout after the last tick.
  std::uint64_t stalls = 0;
  base::Duration last_gap{0};  // The duration of the last stall.
};

// One member's Raft node, store and pending client requests.
//
// Every input carries the current time, so the replica notices when its process was paused or its clock jumped. Leader
// leases cannot be trusted across such a jump. A leader therefore drops its read lease. A follower restarts the timer
// during which it refuses to vote, because its leader's lease may still be valid.
class Replica {
 public:
  Replica(ReplicaOptions options, core::NodeStart start, std::unique_ptr<kv::Store> store);

  // Proposes a write. If an error is returned, nothing was proposed. Otherwise exactly one ProposalDone with the
  // returned ticket follows. If `leader_term` is set, the write is appended only by this member as the leader of that
  // term. That keeps one leader's decision from entering the log after a successor has taken over.
  base::Result<Ticket> on_propose(base::Instant now, base::Instant accepted, base::SharedBytes command,
                                  core::Term leader_term = {});
  // Proposes a membership change. Errors and results are reported as for on_propose().
  base::Result<Ticket> on_propose_change(base::Instant now, core::ConfigurationChange change);
  // Reports that the clients of these writes have given up. A write that has not reached a leader is not proposed any
  // more, so its client may treat it as failed. A write that a leader may have appended is not affected.
  void on_cancelled(std::vector<Ticket> tickets);
  // Starts a linearizable read. Unless an error is returned, exactly one ReadDone with the returned ticket follows. If
  // that reports success, the caller may read the store.
  base::Result<Ticket> on_read(base::Instant now);
  void on_message(base::Instant now, core::Message message);
  void on_tick(base::Instant now);
  void on_persisted(base::Instant now, std::uint64_t token);
  void on_log_read(base::Instant now, core::NodeId peer, std::vector<core::Entry> entries);
  void on_peer_connected(core::NodeId peer);
  // Reports that the link for forwarding requests to `peer` has reconnected. `peer` receives nothing more over the old
  // connection.
  void on_link_up(base::Instant now, core::NodeId peer);
  // Reports evidence that the process of `peer` has exited. If it was the leader, an election starts early; see
  // Node::on_peer_gone().
  void on_peer_gone(base::Instant now, core::NodeId peer);
  void set_all_know_promises(bool do_all_know) { node_.set_all_know_promises(do_all_know); }
  // Handles the Raft state that `member` reported in its handshake; see Node::on_told() and Node::missing().
  void on_told(base::Instant now, core::NodeId member, const core::Testimony& testimony);
  void on_log_ends(base::Instant now, const std::map<core::NodeId, core::EntryId>& ends);
  [[nodiscard]] core::Testimony testimony_for(core::NodeId member) { return node_.testimony_for(member); }
  [[nodiscard]] std::vector<core::Acknowledged> acknowledged_by_all() { return node_.acknowledged_by_all(); }
  // Reports forwarded requests from Effects::send that were definitely never sent to the leader. The replica proposes
  // them again.
  void on_unsent(const std::vector<core::RequestId>& forwarded);
  void on_snapshot_started(core::NodeId peer, core::Index index) { node_.on_snapshot_started(peer, index); }
  void on_snapshot_sent(base::Instant now, core::NodeId peer, core::Index index);
  // Returns true if a snapshot whose last entry has this index and term should be installed. That is the case if this
  // member's log lacks that committed entry, or if the snapshot can replace this member's damaged store.
  [[nodiscard]] bool can_install(core::Index index, core::Term term) const;
  // Replaces the current store with `store`, and returns the old one. `store` must be durable, and must be the store
  // that the next start would open. Call this only if can_install() returns true for `point`.
  std::unique_ptr<kv::Store> install_snapshot(base::Instant now, core::SnapshotPoint point,
                                              std::unique_ptr<kv::Store> store);
  // Reports damage in the store, which `sentence` describes. The replica stops using the store, unless it is the
  // cluster's only copy (is_alone()).
  void on_damage_found(base::Instant now, const std::string& sentence);
  // Returns the damaged store and puts a placeholder in its place, so that the caller can make room for an intact one.
  std::unique_ptr<kv::Store> take_damaged_store();
  void on_fetched(base::Instant now, core::Fetched fetched);
  // Reports that the damage found in the cluster's only store (is_alone()) has turned out to be a transient error.
  void on_damage_refuted() { node_.set_lone_damage(false); }
  // Runs `work` unless the store is known to be damaged, and catches any kv::StoreDamage that it throws. After such an
  // exception the replica stops using the store. If no other member has the data, the replica becomes read-only instead
  // (see is_read_only()).
  template <class Work>
  void use_store(Work&& work) {
    if (node_.is_store_damaged() || is_read_only_) return;
    try {
      std::forward<Work>(work)();
    } catch (const kv::StoreDamage& damage) {
      on_damage_found(now_, damage.sentence());
      if (is_alone()) become_read_only(damage.sentence());
    }
  }
  // Sets whether the log is full. While it is, a leader appends no writes. They wait if `is_being_freed` is true, and
  // fail with no_space otherwise.
  void set_log_full(bool full, bool is_being_freed = false);
  void set_log_room(core::LogRoom room) { node_.set_room(room); }
  void set_pending_max(std::size_t proposals, std::size_t bytes) {
    options_.pending_proposals_max = proposals;
    options_.pending_bytes_max = bytes;
  }
  void set_disk_stalled(bool is_stalled) { node_.set_disk_stalled(is_stalled); }
  void set_leaving(std::set<core::NodeId> leaving) { node_.set_leaving(std::move(leaving)); }
  void set_sick(std::set<core::NodeId> sick) { node_.set_sick(std::move(sick)); }
  // Starts a leadership transfer before a shutdown. Returns false if no member can take over. Otherwise the caller
  // waits until is_leader() is false, or until its own timeout.
  bool transfer_leadership(base::Instant now);
  // Starts a leadership transfer to one of `members`, for a leader that keeps running. Returns false if none of them
  // can take over.
  bool transfer_leadership_to(base::Instant now, const std::set<core::NodeId>& members);
  // Makes this leader step down without a leadership transfer; see Node::resign().
  void resign() { node_.resign(now_); }
  // Fails every pending request with `stopped`, and writes the applied entries to the store's backend.
  void stop();

  // Returns the effects of all inputs since the last call, and applies at most one bounded batch of entries. If there
  // is something to persist or send, it returns those effects first and leaves the applying to the next call. That way
  // the log write and the messages are already in flight while this member applies.
  [[nodiscard]] Effects take_effects();
  // Returns true if work is left that needs no further input. The caller should let other tasks run, and then call
  // take_effects() again.
  [[nodiscard]] bool has_more() const { return are_requests_due_ || has_store_work(); }
  // Returns true if entries are ready to be applied or to be written to the store's backend.
  [[nodiscard]] bool has_store_work() const;
  // Returns true if the last take_effects() deferred applying entries. The caller should then call take_effects() again
  // without yielding to other tasks.
  [[nodiscard]] bool is_apply_put_off() const { return is_apply_put_off_; }
  // Returns the index up to which the log may discard entries. The result is below the store's durable applied index.
  // Depending on `pressure`, the log also keeps entries for lagging members, to spare them a snapshot. One extra entry
  // is kept, so that the term before the first needed entry stays known.
  [[nodiscard]] core::Index releasable(LogPressure pressure = LogPressure::low) const;
  // Returns true if this member is the leader and keeps log entries only because a responsive follower still needs
  // them.
  [[nodiscard]] bool is_log_kept_for_follower() const;
  void on_log_released(core::Index upto) { node_.on_released(upto); }

  [[nodiscard]] const core::Node& node() const { return node_; }
  [[nodiscard]] kv::Store& store() { return *store_; }
  [[nodiscard]] const kv::Store& store() const { return *store_; }
  [[nodiscard]] bool is_leader() const { return node_.role() == core::Role::leader; }
  // Returns true from when damage is found until a repaired store has caught up with the damaged one. Requests are
  // refused during that time.
  [[nodiscard]] bool is_store_damaged() const {
    return node_.is_store_damaged() || store_->applied_index() < node_.whole_at();
  }
  [[nodiscard]] bool is_alone() const { return node_.holds_only_copy(); }
  // Returns true if this member holds the cluster's only store, and damage prevents it from applying or storing
  // entries. It then refuses writes, and serves reads from what it has applied. The unapplied entries stay in the log
  // for the next start.
  [[nodiscard]] bool is_read_only() const { return is_read_only_; }
  [[nodiscard]] base::Instant next_deadline() const;
  [[nodiscard]] std::size_t pending_proposals() const { return pending_.count(); }
  [[nodiscard]] std::size_t pending_bytes() const { return pending_.payload_bytes(); }
  [[nodiscard]] std::size_t pending_reads() const { return pending_reads_; }
  // Returns true if accepting a client's write of this size would still leave capacity for lease renewals, probes and
  // operator requests.
  [[nodiscard]] bool has_room_for_client(std::size_t command_bytes) const;
  [[nodiscard]] bool has_room_for_read() const { return pending_reads_ < options_.pending_reads_max / 8 * 7; }
  // Returns the total size in bytes of the applied commands that other members proposed, plus
  // AdmissionWindow::request_cost for each command.
  [[nodiscard]] std::uint64_t applied_cost_of_others() const { return applied_cost_of_others_; }
  // Returns how long the last ReadIndex request took to be answered.
  [[nodiscard]] base::Duration last_read_time() const { return last_batch_time_; }
  [[nodiscard]] std::uint64_t proposals_failed() const { return proposals_failed_; }
  [[nodiscard]] const StallCounters& stalls() const { return stalls_; }
  [[nodiscard]] base::Instant last_tick() const { return last_tick_; }
  [[nodiscard]] base::Instant now() const { return now_; }  // Returns the time of the most recent input.

 private:
  struct WaitingRead {
    Ticket ticket;
    base::Instant deadline;
  };
  struct ReadBatch {
    std::uint64_t tag = 0;
    base::Instant started;
    core::Term term;
    std::vector<WaitingRead> reads;
  };
  struct ConfirmedReads {
    core::Index index;
    // The term of the leader that supplied the read index. After a leader change, the log may never reach `index`. The
    // reads are therefore also served once an entry of a later term is applied. By then, everything committed in `term`
    // has been applied.
    core::Term term;
    std::vector<WaitingRead> reads;
  };
  struct DeferredMessages {
    // Identifies the log write (core::Persist) that must be durable before `messages` may be sent.
    std::uint64_t token;
    std::vector<core::Message> messages;
  };
  // An entry that this leader has appended for one of its own clients. It is tracked for latency statistics
  // (StageTimes), to record when it reaches the disk or a quorum.
  struct AwaitedEntry {
    core::Index index;
    Ticket ticket;
  };
  using StageTime = std::optional<base::Instant> StageTimes::*;

  void look_at_clock(base::Instant now);
  void become_read_only(const std::string& damage);
  // Fails every pending request. Writes that may have been appended fail with `unknown`, and all other requests with
  // `refusal`.
  void end_requests(base::Errc refusal, base::Errc unknown);
  [[nodiscard]] bool has_leader() const { return !node_.leader().is_zero() && !node_.is_transferring(); }
  base::Result<Ticket> add_proposal(base::Instant now, PendingProposal proposal);
  void propose_held();
  void on_rejected(const core::RejectedProposal& rejected);
  void propose_lost_again(const std::function<bool(const PendingProposal&)>& is_lost);
  void end_proposal(const PendingProposal& proposal, base::Errc reason);
  void note_stage(std::deque<AwaitedEntry>& awaiting, core::Index reached, StageTime stage);
  void try_propose(Ticket ticket, PendingProposal& proposal);
  void on_refused(Ticket ticket, PendingProposal& proposal, base::Errc reason);
  void fail(Ticket ticket, base::Errc reason);
  void prefetch_unapplied() const;
  void apply_slice();
  // Applies `entry` to the store. Returns false if `budget` ran out before the entry was completely applied.
  [[nodiscard]] bool apply(const core::Entry& entry, kv::WorkBudget& budget);
  void note_configuration(const core::Entry& entry);
  void answer_applied(const core::Entry& entry, kv::Applied applied);
  void persist_store();
  void maybe_persist_store();
  // Returns the time at which another batch of reads may start while earlier batches are in flight. Returns nullopt if
  // it has to wait for them to finish.
  [[nodiscard]] std::optional<base::Instant> next_pipelined_batch() const;
  void start_read_batch();
  void take_reads_back();
  void on_read_result(const core::ReadResult& result);
  void finish_reads();
  void fail_reads(std::vector<WaitingRead>& reads, base::Errc reason);
  void expire(base::Instant now);
  void release_deferred(std::uint64_t token);

  ReplicaOptions options_;
  base::Instant now_;
  base::Instant last_tick_;  // The time of the last tick, or the end of the last stall if that is later.
  core::Node node_;
  std::unique_ptr<kv::Store> store_;
  // The committed entries that are not applied yet, in reverse order, so that the next one is at the back.
  std::vector<core::Entry> unapplied_;
  bool is_apply_put_off_ = false;
  bool is_persisting_ = false;  // True if the store has another batch of changes ready to write to its backend.
  // True if the next take_effects() has requests to send: either waiting reads, or retries of proposals that were lost
  // on their way to the leader.
  bool are_requests_due_ = false;
  bool is_read_only_ = false;
  // True if the replica is read-only and its store contains every write that was ever acknowledged to a client. Reads
  // then need not wait for unapplied entries.
  bool holds_all_answered_ = false;
  base::Instant persisted_at_;
  StallCounters stalls_;
  kv::Revision told_revision_ = 0;  // The revision that was last reported in Effects::revision.
  kv::RecordId told_standby_;

  PendingProposals pending_;
  // The proposals that were passed to the Node since its last Output. Their term is recorded when the next Output is
  // taken.
  std::vector<Ticket> just_proposed_;
  core::Term applied_term_;       // The term of the last applied entry.
  core::NodeId forwarded_to_;     // The leader to which a proposal was last forwarded.
  std::uint64_t connection_ = 0;  // A counter that increases with each new connection to `forwarded_to_`.
  // The newest connection to the leader (a value of `connection_`) that has delivered a proposal that is now applied.
  // It ensures that the search for lost proposals runs only once per reconnect.
  std::uint64_t settled_connection_ = 0;
  // The proposals that wait for a leader, in arrival order. They are proposed as soon as one is known.
  std::deque<Ticket> held_;
  // The proposals that the leader refused as too_many_requests. They are retried at the next tick.
  std::vector<Ticket> put_off_;
  // These queues are used only for latency metrics (StageTimes). They list the entries that this leader has proposed
  // and that are not yet on its disk, or not yet on a quorum.
  std::deque<AwaitedEntry> awaiting_disk_;
  std::deque<AwaitedEntry> awaiting_quorum_;
  std::uint64_t proposals_failed_ = 0;
  std::uint64_t applied_cost_of_others_ = 0;

  Ticket next_read_ticket_ = 1;
  // The tag for the next ReadIndex request. Tags from before a restart are never reused, because their responses may
  // still be in flight (hazard S50).
  std::uint64_t next_read_tag_;
  std::vector<WaitingRead> waiting_reads_;  // The reads that will form the next ReadIndex batch.
  std::deque<ReadBatch> batches_;           // The ReadIndex batches in flight, oldest first.
  base::Duration last_batch_time_{0};       // The time from the start of the last ReadIndex batch to its response.
  std::deque<ConfirmedReads> confirmed_;  // The confirmed reads that wait until the store has applied their read index.
  std::size_t pending_reads_ = 0;

  std::uint64_t issued_token_ = 0;
  std::uint64_t durable_token_ = 0;
  std::deque<DeferredMessages> deferred_;
  Effects effects_;
};

}  // namespace whitewater::replica
