// Replica: one member's core, store and clients' requests, put in the one safe order: persist, send, apply, reply.
// Sans-I/O: inputs are values, effects are returned by take_effects, and the same code runs in the server's loop and in
// the simulator. Owned by the server on the replica's thread. It neither waits nor reads a clock; it evaluates no read
// itself: a finished read means "the store may now be read".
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
  base::Incarnation incarnation;      // makes request ids unique over restarts
  std::uint32_t sequence_offset = 0;  // random, so that a run on an older disk does not repeat the ids of a lost run
  base::Duration request_timeout = base::seconds(7);  // etcd's: 5 s and two election time-outs
  base::Duration read_retry_interval = base::milliseconds(500);
  std::size_t pending_proposals_max = 16384;  // more are refused with too_many_requests
  std::size_t pending_bytes_max = 64UL << 20;
  std::size_t pending_reads_max = 65536;
  std::size_t overlay_bytes_max = kv::overlay_bytes_max;  // applied and not in the store's backend before writes wait
  std::uint64_t apply_backlog_entries_max = 5000;         // committed and not applied: etcd's limit before it refuses
  std::size_t slice_units = kv::WorkBudget::slice_units;  // applied by one take_effects()
  kv::GroupLimits store_group = {};                       // written to the store's backend at once
  // A write to the backend costs as much as ten records in it, and no client waits for it. So applied entries gather for
  // this long, or until there are enough of them.
  base::Duration store_delay{0};
};

using Ticket = std::uint64_t;

// How much of the log's budget is in use.
enum class LogPressure : std::uint8_t {
  low,       // entries are kept until every member has them
  high,      // only for members that answer
  critical,  // for no member
};

struct ProposalDone {
  Ticket ticket = 0;
  // no_leader, too_many_requests, no_space, request_too_large, cancelled, and the refusals of a membership change: not applied and
  // never will be. timed_out, stopped: unknown. A membership change that took effect is answered with an empty
  // response.
  base::Result<kv::CommandResponse> outcome;
  StageTimes times;
  std::shared_ptr<kv::Txn> unread{};  // see kv::Applied
};

struct ReadDone {
  Ticket ticket = 0;
  base::Result<void> outcome;  // success: the store holds everything acknowledged before the read began
};

// A configuration that is committed and applied here, in order.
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
  // The store has reached this revision: a reader that follows it finds what is new in its records. Also set after an
  // installed snapshot, which replaces the store and skips revisions, and after a change of kv::Store::standby().
  std::optional<kv::Revision> revision;

  [[nodiscard]] bool empty() const {
    return !persist && send.empty() && proposals.empty() && reads.empty() && log_reads.empty() && snapshots.empty() &&
           configurations.empty() && !revision;
  }
};

// Times that the process did not run: it was suspended, had no CPU, or stood still in a system call.
struct StallCounters {
  std::uint64_t stalls = 0;    // inputs that came later than half an election time-out after the last tick
  base::Duration last_gap{0};  // of the last stall
};

// Every input carries the time. After a stall the replica trusts no leadership and no lease from before it, whichever
// input comes first. Otherwise it could answer a request for a vote by a clock that has jumped.
class Replica {
 public:
  Replica(ReplicaOptions options, core::NodeStart start, std::unique_ptr<kv::Store> store);

  // A write. On a refusal nothing was proposed; otherwise exactly one ProposalDone follows. With a `leader_term` it is appended
  // by this member as the leader of that term, or not at all: what one leader has decided never comes after its successor's start.
  base::Result<Ticket> on_propose(base::Instant now, base::Instant accepted, base::SharedBytes command,
                                  core::Term leader_term = {});
  // A change of who is a member. Otherwise as on_propose.
  base::Result<Ticket> on_propose_change(base::Instant now, core::ConfigurationChange change);
  // The clients of these writes have given up. A write that no leader has got is not proposed any more: its client may go on as if
  // it had failed. A write that a leader may have appended takes its course.
  void on_cancelled(std::vector<Ticket> tickets);
  // A linearizable read. Otherwise as on_propose; the ReadDone's success lets the caller read the store.
  base::Result<Ticket> on_read(base::Instant now);
  void on_message(base::Instant now, core::Message message);
  void on_tick(base::Instant now);
  void on_persisted(base::Instant now, std::uint64_t token);
  void on_log_read(base::Instant now, core::NodeId peer, std::vector<core::Entry> entries);
  void on_peer_connected(core::NodeId peer);
  // The link that carries forwarded requests to `peer` has a new connection. Nothing arrives over the old one any more.
  void on_link_up(base::Instant now, core::NodeId peer);
  // See Node::on_peer_gone.
  void on_peer_gone(base::Instant now, core::NodeId peer);
  void set_all_know_promises(bool do_all_know) { node_.set_all_know_promises(do_all_know); }
  // What another member tells when the two connect; see Node::on_told and Node::missing.
  void on_told(base::Instant now, core::NodeId member, const core::Testimony& testimony);
  void on_log_ends(base::Instant now, const std::map<core::NodeId, core::EntryId>& ends);
  [[nodiscard]] core::Testimony testimony_for(core::NodeId member) { return node_.testimony_for(member); }
  [[nodiscard]] std::vector<core::Acknowledged> acknowledged_by_all() { return node_.acknowledged_by_all(); }
  // Requests in a message of Effects::send to the leader that certainly never left: they are proposed again.
  void on_unsent(const std::vector<core::RequestId>& forwarded);
  void on_snapshot_started(core::NodeId peer, core::Index index) { node_.on_snapshot_started(peer, index); }
  void on_snapshot_sent(base::Instant now, core::NodeId peer, core::Index index);
  // Whether a store that ends at this committed entry is of use: it is beyond the log, or it mends a damaged one.
  [[nodiscard]] bool can_install(core::Index index, core::Term term) const;
  // `store`, durable and the one that the next start opens, takes the place of the present one, which is returned. Only
  // what can_install().
  std::unique_ptr<kv::Store> install_snapshot(base::Instant now, core::SnapshotPoint point,
                                              std::unique_ptr<kv::Store> store);
  // The store is not used any more, unless this member is alone.
  void on_damage_found(base::Instant now, const std::string& sentence);
  // Gives up the damaged store, to make room for a whole one.
  std::unique_ptr<kv::Store> take_damaged_store();
  void on_fetched(base::Instant now, core::Fetched fetched);
  // The damage that this member has found while it is_alone() was a passing error.
  void on_damage_refuted() { node_.set_lone_damage(false); }
  // Runs work on a store that is not known to be damaged. Damage that it meets stops the store's use, and not the member.
  // A member that is alone has no other store, so it goes on reading this one: is_read_only().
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
  // The log's space: while full, this leader takes no writes. They wait while it `is_being_freed`, and are refused
  // otherwise (no_space).
  void set_log_full(bool full, bool is_being_freed = false);
  void set_log_room(core::LogRoom room) { node_.set_room(room); }
  void set_pending_max(std::size_t proposals, std::size_t bytes) {
    options_.pending_proposals_max = proposals;
    options_.pending_bytes_max = bytes;
  }
  void set_disk_stalled(bool is_stalled) { node_.set_disk_stalled(is_stalled); }
  void set_leaving(std::set<core::NodeId> leaving) { node_.set_leaving(std::move(leaving)); }
  void set_sick(std::set<core::NodeId> sick) { node_.set_sick(std::move(sick)); }
  // Hands leadership over before a stop; the caller waits until is_leader() is false or gives up. False: no member can
  // take it.
  bool transfer_leadership(base::Instant now);
  // Hands leadership to one of these while this member goes on. False: none of them can take it.
  bool transfer_leadership_to(base::Instant now, const std::set<core::NodeId>& members);
  // See Node::resign.
  void resign() { node_.resign(now_); }
  // Ends every request with `stopped`.
  void stop();

  // Applies one slice at most. While there is something to persist or send, the slice is put off to the next call: disks and
  // other members then work while this one applies.
  [[nodiscard]] Effects take_effects();
  // Work is left that waits for no input: call take_effects() again, after others have had a turn.
  [[nodiscard]] bool has_more() const { return are_requests_due_ || has_store_work(); }
  // The part of it that applies entries or persists them.
  [[nodiscard]] bool has_store_work() const;
  // That next call need not wait for a turn.
  [[nodiscard]] bool is_apply_put_off() const { return is_apply_put_off_; }
  // The newest entry that the log need not keep: applied durably here and, as far as the pressure allows to wait for
  // it, held by the other members. A member that comes too late gets a snapshot. The result is one entry earlier, so
  // that the first retained entry always has a known predecessor.
  [[nodiscard]] core::Index releasable(LogPressure pressure = LogPressure::low) const;
  // This leader could release more entries, if a follower that answers did not still need them.
  [[nodiscard]] bool is_log_kept_for_follower() const;
  void on_log_released(core::Index upto) { node_.on_released(upto); }

  [[nodiscard]] const core::Node& node() const { return node_; }
  [[nodiscard]] kv::Store& store() { return *store_; }
  [[nodiscard]] const kv::Store& store() const { return *store_; }
  [[nodiscard]] bool is_leader() const { return node_.role() == core::Role::leader; }
  // From the finding of damage until a mended store is as far as the damaged one was. Requests are refused meanwhile.
  [[nodiscard]] bool is_store_damaged() const {
    return node_.is_store_damaged() || store_->applied_index() < node_.whole_at();
  }
  [[nodiscard]] bool is_alone() const { return node_.holds_only_copy(); }
  // This member is alone, and damage keeps it from applying or storing entries. It refuses writes, and answers reads from what
  // it has applied. The log keeps the rest for the next start.
  [[nodiscard]] bool is_read_only() const { return is_read_only_; }
  [[nodiscard]] base::Instant next_deadline() const;
  [[nodiscard]] std::size_t pending_proposals() const { return pending_.count(); }
  [[nodiscard]] std::size_t pending_bytes() const { return pending_.payload_bytes(); }
  [[nodiscard]] std::size_t pending_reads() const { return pending_reads_; }
  // With such a request of a client there would still be room for renewals, probes and the operator.
  [[nodiscard]] bool has_room_for_client(std::size_t command_bytes) const;
  [[nodiscard]] bool has_room_for_read() const { return pending_reads_ < options_.pending_reads_max / 8 * 7; }
  // Of the commands that other members have proposed, as an AdmissionWindow counts it.
  [[nodiscard]] std::uint64_t applied_cost_of_others() const { return applied_cost_of_others_; }
  // From the question for a read index to its answer.
  [[nodiscard]] base::Duration last_read_time() const { return last_batch_time_; }
  [[nodiscard]] std::uint64_t proposals_failed() const { return proposals_failed_; }
  [[nodiscard]] const StallCounters& stalls() const { return stalls_; }
  [[nodiscard]] base::Instant last_tick() const { return last_tick_; }
  [[nodiscard]] base::Instant now() const { return now_; }  // of the last input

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
    core::Term term;  // see core::ReadResult
    std::vector<WaitingRead> reads;
  };
  struct DeferredMessages {
    std::uint64_t token;  // leave once this persist is durable
    std::vector<core::Message> messages;
  };
  // An entry of this leader's own client, on its way to a stage.
  struct AwaitedEntry {
    core::Index index;
    Ticket ticket;
  };
  using StageTime = std::optional<base::Instant> StageTimes::*;

  void look_at_clock(base::Instant now);
  void become_read_only(const std::string& damage);
  // Ends every request that waits: writes that may have been appended with `unknown`, all others with `refusal`.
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
  // False when the budget was not enough.
  [[nodiscard]] bool apply(const core::Entry& entry, kv::WorkBudget& budget);
  void note_configuration(const core::Entry& entry);
  void answer_applied(const core::Entry& entry, kv::Applied applied);
  void persist_store();
  void maybe_persist_store();
  // When the next batch of reads may leave beside those under way; nothing: only when these have ended.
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
  base::Instant last_tick_;  // or the end of the last stall
  core::Node node_;
  std::unique_ptr<kv::Store> store_;
  std::vector<core::Entry> unapplied_;  // committed; the next one is the last
  bool is_apply_put_off_ = false;
  bool is_persisting_ = false;     // the store has another group for its backend
  bool are_requests_due_ = false;  // reads or lost proposals became free to leave after the last output was taken
  bool is_read_only_ = false;
  bool holds_all_answered_ = false;  // read-only, and no client was answered from a later entry than the applied one
  base::Instant persisted_at_;
  StallCounters stalls_;
  kv::Revision told_revision_ = 0;  // by the last Effects
  kv::RecordId told_standby_;

  PendingProposals pending_;
  std::vector<Ticket> just_proposed_;       // since the last output: their term is known with the next
  core::Term applied_term_;                 // of the last entry applied
  core::NodeId forwarded_to_;               // last
  std::uint64_t connection_ = 0;            // grows with each new one to that member
  std::uint64_t settled_connection_ = 0;    // what was lost with earlier ones has been proposed again
  std::deque<Ticket> held_;                 // in order; proposed as soon as there is a leader
  std::vector<Ticket> put_off_;             // the leader had no room: proposed again at the next tick
  std::deque<AwaitedEntry> awaiting_disk_;  // leader: for the stage times
  std::deque<AwaitedEntry> awaiting_quorum_;
  std::uint64_t proposals_failed_ = 0;
  std::uint64_t applied_cost_of_others_ = 0;

  Ticket next_read_ticket_ = 1;
  std::uint64_t next_read_tag_;  // never one of an earlier run: its answer may still be on its way (hazard S50)
  std::vector<WaitingRead> waiting_reads_;  // for the next batch
  std::deque<ReadBatch> batches_;           // under way, oldest first
  base::Duration last_batch_time_{0};       // from its start to its answer
  std::deque<ConfirmedReads> confirmed_;    // wait until the store has applied `index`
  std::size_t pending_reads_ = 0;

  std::uint64_t issued_token_ = 0;
  std::uint64_t durable_token_ = 0;
  std::deque<DeferredMessages> deferred_;
  Effects effects_;
};

}  // namespace whitewater::replica
