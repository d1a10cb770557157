// ReplicaLoop: carries out what MemberFsm decides: moves its effects to the log, the peers and the waiting requests,
// and completions, messages and time back into it. Everything that happens in one turn of the reactor is taken
// together, which is what makes batches. Owned by the server once this process belongs to a cluster; reactor thread.
// Decides nothing. A failure of the disk in the middle of the replica's work ends the process at once: an entry
// may be half applied then, and nothing may be answered or sent from that state.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <unordered_map>

#include "base/log_line.hpp"
#include "kv/leases.hpp"
#include "log/raft_log.hpp"
#include "log/volume.hpp"
#include "net/descriptor.hpp"
#include "net/event.hpp"
#include "net/peer/handshake.hpp"
#include "net/timer.hpp"
#include "replica/member_fsm.hpp"
#include "runtime/admission.hpp"
#include "runtime/waiting_calls.hpp"
#include "service/host.hpp"

namespace whitewater::runtime {

// Takes the core's messages to the members; may drop any of them.
class MessageSender {
 public:
  virtual ~MessageSender() = default;
  // False: the message was dropped at once, and nothing of it left.
  virtual bool send(core::Message message) = 0;
  // The member has said so.
  [[nodiscard]] virtual bool knows_promises(base::NodeId /*peer*/) const { return false; }
  // A member has said that it runs a version without pulses.
  [[nodiscard]] virtual bool lacks_pulses() const { return true; }
};

// What others want to know of the replica; each may be empty.
struct ReplicaObservers {
  // The configuration in force has changed; also called at the start.
  std::function<void(const core::Configuration&)> on_configuration;
  // Each committed configuration, in order, also those that are applied again after a restart.
  std::function<void(const replica::AppliedConfiguration&)> on_applied_configuration;
  // The configuration that an installed snapshot has brought.
  std::function<void(const core::Configuration&)> on_snapshot_configuration;
  // The store is about to be exchanged.
  std::function<void()> on_store_gone;
  // The store has reached this revision.
  std::function<void(kv::Revision)> on_revision;
  // A follower needs a snapshot.
  std::function<void(base::NodeId)> on_snapshot_wanted;
  // What this member's log lacks has become known or has changed. Stored before anything more leaves this member.
  std::function<void(const std::optional<core::MissingEntry>&)> on_missing;
  // The entries of a batch that goes to the log, and how long a committed entry waited until it was applied.
  std::function<void(std::size_t)> on_log_batch;
  std::function<void(base::Duration)> on_apply_latency;
};

class ReplicaLoop final : public service::ReplicaAccess {
 public:
  // `log` and `sender` outlive it. `tokens_used`: those of the log before the replica existed; `data_dir` is on the
  // store's volume, whose free space is watched.
  ReplicaLoop(net::Executor executor, replica::MemberOptions options, core::NodeStart start,
              std::unique_ptr<kv::Store> store, log::RaftLog& log, std::uint64_t tokens_used, std::string data_dir,
              MessageSender& sender, base::LogSink& sink);

  // Before run().
  [[nodiscard]] ReplicaObservers& observers() { return observers_; }
  // Ticks, watches the log and keeps house until cancelled.
  net::Awaitable<void> run();

  // ReplicaAccess
  void begin_write(base::Instant accepted, std::string command,
                   service::Waiter<service::WriteOutcome>& waiter) override;
  void begin_read_barrier(service::Waiter<base::Result<void>>& waiter) override;
  void turn_reads_away() override { reads_.finish_repeated(base::make_error_code(base::Errc::cancelled)); }
  net::Awaitable<base::Result<void>> change(core::ConfigurationChange change) override;
  net::Awaitable<void> physical_compaction(kv::Revision revision, base::Duration limit) override;
  net::Awaitable<bool> defragment() override;
  net::Awaitable<bool> move_leadership(base::NodeId target, base::Duration limit) override;
  [[nodiscard]] const core::Node& node() const override { return fsm_.replica().node(); }
  [[nodiscard]] const kv::Store& store() const override { return fsm_.replica().store(); }
  [[nodiscard]] bool has_caught_up() const override {
    return fsm_.catch_up().has_caught_up() && !holds_clients_back_ && !is_store_damaged();
  }
  [[nodiscard]] bool is_store_damaged() const override { return fsm_.replica().is_store_damaged(); }
  [[nodiscard]] bool is_read_only() const override { return fsm_.replica().is_read_only(); }
  [[nodiscard]] bool is_space_used_up() const override {
    return fsm_.is_volume_full() || fsm_.is_quota_used_up() || fsm_.is_index_full() || is_other_index_full_;
  }
  [[nodiscard]] base::Symptom symptom() const override { return fsm_.sickness().symptom(); }
  [[nodiscard]] std::size_t healthy_peers() const override { return fsm_.sickness().healthy_peers(); }
  [[nodiscard]] std::uint64_t quota_bytes() const override { return fsm_.quota_bytes(); }
  [[nodiscard]] std::vector<kv::LeaseId> leases_by_expiry() const override {
    return fsm_.lessor().by_expiry(fsm_.replica().store().leases());
  }

  void set_index_room(std::uint64_t bytes_max, bool is_other_index_full) {
    fsm_.set_index_bytes_max(bytes_max);
    is_other_index_full_ = is_other_index_full;
  }
  // A write that this member appends as the leader of `term`, or nobody does. It waits for no turn.
  void begin_write_as_leader(base::Term term, std::string command, service::Waiter<service::WriteOutcome>& waiter);
  [[nodiscard]] bool has_lease(kv::LeaseId lease) const { return store().leases().find(lease) != nullptr; }
  // The oldest peer protocol that a member of this cluster may speak.
  [[nodiscard]] std::uint16_t protocol_needed() const {
    return base::feature_with(&base::FeatureRow::level, store().level()).protocol;
  }

  void on_message(core::Message message);
  // After a batch of inputs: acts on all of them at once.
  void drive();
  void on_peer_connected(base::NodeId peer);
  // See Replica.
  void on_link_up(base::NodeId peer);
  void on_peer_gone(base::NodeId peer);
  // What another member has told of this one's log.
  void on_told(base::NodeId member, const core::Testimony& testimony);
  void on_log_ends(const std::map<base::NodeId, core::EntryId>& ends);
  [[nodiscard]] core::Testimony testimony_for(base::NodeId peer) { return fsm_.replica().testimony_for(peer); }
  [[nodiscard]] std::vector<core::Acknowledged> acknowledged_by_all() { return fsm_.replica().acknowledged_by_all(); }
  void on_snapshot_started(base::NodeId peer, base::Index index) { fsm_.replica().on_snapshot_started(peer, index); }
  void on_snapshot_sent(base::NodeId peer, base::Index index);
  // Whether some follower is receiving a snapshot, or catching up after one. Only then may the log exceed its budget.
  void set_serves_snapshots(bool serves) { serves_snapshots_ = serves; }
  [[nodiscard]] bool has_ever_caught_up() const { return fsm_.catch_up().has_caught_up(); }  // in this run
  [[nodiscard]] std::uint64_t log_written_bytes() const { return log_.stats().written_bytes; }
  [[nodiscard]] std::uint64_t log_budget_bytes() const;
  // The store that is replaced; see Replica::install_snapshot.
  [[nodiscard]] std::unique_ptr<kv::Store> install_snapshot(core::SnapshotPoint point,
                                                            std::unique_ptr<kv::Store> store);
  [[nodiscard]] std::unique_ptr<kv::Store> take_damaged_store();
  void on_damage_found(const std::string& sentence);
  void on_fetched(core::Fetched fetched);
  // From the disk; none if the first is not there, or is damaged.
  net::Awaitable<std::vector<core::Entry>> read_log(core::Index first, std::size_t bytes_max);
  // While set, this member counts as not caught up.
  void hold_clients_back(bool holds) { holds_clients_back_ = holds; }
  void set_may_end(replica::MayEnd may_end) { fsm_.set_may_end(std::move(may_end)); }
  void on_damage_refuted() { fsm_.replica().on_damage_refuted(); }
  void set_refuses_clients(bool refuses) { fsm_.set_refuses_clients(refuses); }
  void set_in_preferred_zone(bool is_in) { process_.is_in_preferred_zone = is_in; }
  // Members that are about to end and are not to lead.
  void set_leaving(std::set<base::NodeId> leaving) { fsm_.replica().set_leaving(std::move(leaving)); }
  // Clients' writes that wait for their turn.
  [[nodiscard]] std::size_t queued_writes() const { return queued_writes_.size(); }
  // Writes that may wait for commit.
  void set_pending_max(std::size_t proposals, std::size_t bytes) { fsm_.replica().set_pending_max(proposals, bytes); }
  // Hands leadership over; true when this member leads no more within `limit`.
  net::Awaitable<bool> hand_over(base::Duration limit);
  // Begins to hand leadership to one of these; false when none of them can take it.
  bool hand_over_to(const std::set<base::NodeId>& members);
  // Answers every waiting request with `stopped`.
  void stop();

  [[nodiscard]] const replica::MemberFsm& fsm() const { return fsm_; }
  [[nodiscard]] const replica::Replica& replica() const { return fsm_.replica(); }

 private:
  net::Awaitable<void> tick_loop();
  [[nodiscard]] base::Instant plan_tick(base::Instant now) const;
  net::Awaitable<void> log_loop();
  net::Awaitable<void> slice_loop();
  net::Awaitable<void> housekeeping_loop();
  net::Awaitable<void> image_loop();
  [[nodiscard]] replica::LogStatus log_status() const;
  [[nodiscard]] bool is_log_pressed() const;
  void keep_house();
  void note_versions();
  void note_load();
  void drive_soon();
  void on_request();
  // False: the waiter has been refused.
  bool propose(base::Instant accepted, std::string command, service::Waiter<service::WriteOutcome>& waiter,
               base::Term leader_term = {});
  bool ask_for_read(service::Waiter<base::Result<void>>& waiter);
  // Call this before each input that may propose a waiting write.
  void tell_cancelled_writes();
  [[nodiscard]] std::size_t writes_under_way() const;
  [[nodiscard]] std::size_t reads_under_way() const;
  // Gives the replica the requests whose turn it is. False: none.
  bool admit();
  void refuse_queued(base::Instant older_than, base::Errc reason);
  void note_call(base::Flow flow);
  // Also tells the windows what has ended.
  [[nodiscard]] replica::MemberEffects take_effects();
  void perform(replica::MemberEffects effects);
  void finish_reads(std::span<const replica::ReadDone> reads);
  void poll_log();
  void allow_log_overflow(const log::VolumeSpace& volume);

  net::Executor executor_;
  replica::MemberFsm fsm_;
  log::RaftLog& log_;
  std::uint64_t tokens_used_;
  std::string data_dir_;
  MessageSender& sender_;
  base::LogSink& sink_;
  base::Duration heartbeat_interval_;
  base::Duration request_timeout_;
  ReplicaObservers observers_;

  Admission<service::WriteOutcome> queued_writes_;
  Admission<base::Result<void>> queued_reads_;
  std::vector<replica::Ticket> cancelled_writes_;  // cancellations that the replica has not been told of yet
  WaitingCalls<service::WriteOutcome> writes_{&cancelled_writes_};
  WaitingCalls<base::Result<void>> reads_;
  std::unordered_map<std::uint64_t, std::function<void(std::vector<core::Entry>)>> log_reads_;  // what takes each
  std::uint64_t next_log_read_ = 1;
  net::Timer tick_timer_;
  base::Instant next_tick_;
  replica::ProcessStatus process_;
  base::Instant load_noted_at_;
  base::Duration cpu_time_{0};  // of this thread until then
  base::Instant compaction_awaited_until_;
  net::Descriptor log_descriptor_;
  bool serves_snapshots_ = false;
  net::Event log_pressed_;  // half of its budget is in use
  net::Event has_more_;     // the replica has work that waits for no input
  log::LogEvents log_events_;
  std::size_t requests_ = 0;  // since the last drive()
  bool is_drive_posted_ = false;
  bool is_driving_ = false;
  bool is_other_index_full_ = false;
  bool holds_clients_back_ = false;
};

}  // namespace whitewater::runtime
